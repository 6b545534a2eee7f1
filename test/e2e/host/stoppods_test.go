// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// TestStopPodsRunsHooksWithoutANode covers the command that precedes a machine's own shutdown. The command powers nothing off.
func TestStopPodsRunsHooksWithoutANode(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.HostArgs, node.NodeArgs = []string{"--offline-max=1h"}, []string{"--offline"}
	node.Start(t)
	f := framework.NewFixture(t, node)
	marksItsStop := func(name string) string {
		return fmt.Sprintf(`trap "touch /marks/%[1]s-term; exit 0" TERM; touch /marks/%[1]s; sleep 1d & while :; do wait; done`, name)
	}
	app := f.CreatePod(f.NewPod("app", marksItsStop("app"), framework.WithGracePeriod(60),
		framework.WithPreStop("sleep 1; echo x >> /marks/exec-hook"), framework.WithHookServer("http-hook", "true"), func(p *v1.Pod) {
			p.Spec.Containers[0].Lifecycle.PreStop = new(framework.HTTPHook("/cgi-bin/hook"))
		}))
	agent := f.CreatePod(f.NewPod("agent", marksItsStop("agent"), framework.WithGracePeriod(60), func(p *v1.Pod) {
		p.Annotations = map[string]string{"cluster-autoscaler.kubernetes.io/daemonset-pod": "true"}
	}))
	f.AwaitMark("app")
	f.AwaitMark("agent")
	framework.AwaitCheckpoint(f, f.AwaitPodReady(app), f.AwaitPodReady(agent))
	stopPods := func() error {
		_, err := f.Host.Exec(f.Context(), f.Env.Binary, "host", "stop-pods",
			"--containerd", f.Host.ContainerdSocket(), "--root", f.RootDir(), "--pod-logs-dir", f.LogsDir())
		return err
	}

	if err := stopPods(); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Fatalf("beside a running host process, the command returned %v, want an error about the root directory", err)
	}
	node.KillNodeProcess(t)
	f.StopHostProcess()
	framework.Must(t, stopPods())
	framework.Must(t, stopPods())

	framework.RequireRuns(f, map[string]int{"exec-hook": 1, "http-hook": 1})
	framework.RequireOrder(f, "http-hook", "web-term")
	framework.RequireOrder(f, "exec-hook", "app-term", "agent-term")
	for _, pod := range []*v1.Pod{app, agent} {
		if running := f.RunningContainers(t, pod.UID); len(running) > 0 {
			t.Errorf("pod %s still runs the containers %v", pod.Name, running)
		}
		// With this record, the exit code 0 does not complete a Job after the next boot.
		if _, err := os.Stat(filepath.Join(f.RootDir(), "pods", string(pod.UID), "interrupted.json")); err != nil {
			t.Errorf("pod %s has no record of its interrupted containers: %v", pod.Name, err)
		}
	}
}
