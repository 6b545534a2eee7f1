// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

func TestAnnotatedJobRunsExitHookOnce(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	t.Run("annotated", func(t *testing.T) {
		t.Parallel()
		f := f.Subtest(t)
		pod := f.CreatePod(framework.ExitHookPod(f, "annotated", framework.WithPreStopOnExit))
		framework.RequireExitHookRuns(f, pod, 1)
		f.AwaitEvent(pod, "PreStopOnExit", "Running preStop hook of finished container main")
		log := filepath.Join(f.LogsDir(), fmt.Sprintf("%s_%s_%s", pod.Namespace, pod.Name, pod.UID), "main", "exit-hook.log")
		if text, err := os.ReadFile(log); err != nil || !strings.Contains(string(text), "cleaning up after annotated") {
			f.Errorf("log of the hook: %q, %v", text, err)
		}
	})
	t.Run("ordinary", func(t *testing.T) {
		t.Parallel()
		f := f.Subtest(t)
		framework.RequireExitHookRuns(f, f.CreatePod(framework.ExitHookPod(f, "ordinary")), 0)
	})
	t.Run("deleted while it runs", func(t *testing.T) {
		t.Parallel()
		f := f.Subtest(t)
		pod := f.AwaitPodReady(f.CreatePod(f.NewPod("deleted", `trap "exit 0" TERM; sleep 1d & while :; do wait; done`, framework.WithPreStopOnExit, framework.WithGracePeriod(20),
			framework.WithRestartPolicy(v1.RestartPolicyNever), framework.WithPreStop(`echo x >> /marks/deleted-hook`))))
		f.DeletePod(pod)
		f.AwaitPodGone(pod, framework.Timeout)
		if n := f.MarkLines("deleted-hook"); n != 1 {
			f.Errorf("the hook ran %d times", n)
		}
	})
}
