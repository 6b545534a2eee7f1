// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// statusTest runs kubectl tombolo status.
type statusTest struct {
	*tester
	bin string
}

func TestKubectlPluginStatus(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e, policy := require(t), filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(policy, []byte("apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {}\n"), 0o600))
	const label = "--node-labels=site=status"
	open, guarded := e.newSite("status-open"), e.newSite("status-guarded")
	open.bare, open.hostArgs, open.nodeArgs = true, []string{"--offline-max=1h"}, []string{"--offline", "--pod-cidr=10.251.253.0/24", label}
	guarded.reverse, guarded.joins = true, true
	guarded.hostArgs, guarded.nodeArgs = []string{"--policy", policy}, []string{"--join-validity=720h", label}
	open.startFor(t)
	guarded.startFor(t)
	k := statusTest{on(t, open), buildPlugin(t, e.cluster)}

	const secret = "correct-horse-battery"
	pod := k.awaitPodReady(k.create(k.pod("keeper", "exec sleep 1d # "+secret, func(pod *v1.Pod) {
		pod.Annotations = map[string]string{v1.LastAppliedConfigAnnotation: secret}
		pod.Spec.Containers[0].Env = []v1.EnvVar{{Name: "PASSPHRASE", Value: secret}}
	})))
	containers := open.running(t, pod.UID)

	k.awaitStatus(0, []string{"-l", "site=status"},
		`status-guarded +- +True +Up +[0-9.]+ms +\S+ +\S+ +\S+ +0/0 +Off +[0-9]+d`, `status-open +- +True +Up +[0-9.]+ms +\S+ +\S+ +\S+ +1/1 +Standby +[0-9]+[dy]`)
	var list struct{ Items []diagnostics.Status }
	must(t, json.Unmarshal([]byte(k.awaitStatus(0, []string{"-l", "site=status", "-o", "json"})), &list))
	if len(list.Items) != 2 || list.Items[0].HostVersion == "" || list.Items[0].HostCertificateExpires.IsZero() {
		t.Errorf("the JSON output has %+v", list.Items)
	}

	file := filepath.Join(t.TempDir(), "bundle.tar.gz")
	k.awaitStatus(anyReport, []string{open.name}, `ok +link +tls://\S+ is reachable`, `ok +runtime`, `ok +network +the data path works`,
		`ok +offline`, `ok +certificates +the host certificate`, `ok +rights +[0-9]+ permission checks passed`, `Host log:\ntime=`)
	k.awaitStatus(anyReport, []string{open.name, "--bundle", file}, "Saved ")
	content, err := exec.CommandContext(t.Context(), "tar", "-xzOf", file).Output()
	must(t, err)
	for text, want := range map[string]bool{secret: false, "PASSPHRASE": true, "Serving nodes": true, `"reason": "Started"`: true, "kubeletVersion": true} {
		if strings.Contains(string(content), text) != want {
			t.Errorf("the bundle contains %q: %t, want %t", text, !want, want)
		}
	}
	k.awaitStatus(anyReport, []string{guarded.name}, `ok +link +reverse://`, `ok +certificates +the host certificate`, `Host log: .*set allow.nodeLogs`,
		`WARNING +pod-ips +Tombolo carries no traffic .* its own CNI`)
	if metrics := k.nodeMetrics(); !strings.Contains(metrics, "tombolo_node_link_losses_total 0") {
		t.Error("the checks interrupted the link")
	}
	if now := open.running(t, pod.UID); len(now) != 1 || fmt.Sprint(now) != fmt.Sprint(containers) {
		t.Errorf("the running containers changed from %v to %v", containers, now)
	}

	k.kubectl("create", "clusterrole", "status-viewer", "--verb=get,list", "--resource=nodes")
	k.kubectl("create", "clusterrolebinding", "status-viewer", "--clusterrole=status-viewer", "--user=status-viewer")
	k.awaitStatus(0, []string{"-l", "site=status", "--as", "status-viewer"},
		`status-open +- +True`, `Warning: status-guarded, status-open: you lack the permission to get nodes/proxy`)

	must(t, guarded.host.Disconnect(t.Context()))
	k.awaitStatus(0, []string{"-l", "site=status"}, `status-guarded +- +False +Down +- .* [0-9]+d`, `status-open +- +True +Up`)
	k.awaitStatus(3, []string{guarded.name}, `Link: link to host \S+ is down since`, `FAILED +link`, `tombolo host status`, `ok +api`,
		`Host log: .*is down since(?s:.*)\nFAILED +link`)
	must(t, guarded.host.Reconnect(t.Context()))
	k.awaitStatus(0, []string{"-l", "site=status"}, `status-guarded +- +True +Up`)

	guarded.killNode(t)
	k.awaitStatus(0, []string{"-l", "site=status"}, `Warning: status-guarded: .*the node's process`, `status-open +- +True +Up`)
	k.awaitStatus(1, []string{guarded.name}, `the checks did not run: .*the node's process`)
}

// anyReport accepts the exit codes 0 and 3, because the test machine may fail a check, such as that of its disk.
const anyReport = -1

// awaitStatus repeats the command until it has the exit code and its output matches all patterns.
func (k statusTest) awaitStatus(code int, args []string, patterns ...string) (output string) {
	k.Helper()
	eventually(k.T, readyTimeout, fmt.Sprint("kubectl tombolo status ", args), func() error {
		cmd := k.env.cluster.KubectlCommand(k.Context(), append([]string{"tombolo", "status"}, args...)...)
		cmd.Env = append(cmd.Env, "PATH="+k.bin)
		out, err := cmd.CombinedOutput()
		if err != nil && !errors.As(err, new(*exec.ExitError)) {
			return err
		}
		output = string(out)
		if got := cmd.ProcessState.ExitCode(); got != code && (code != anyReport || got != 0 && got != 3) {
			return fmt.Errorf("exit code %d, want %d:\n%s", got, code, out)
		}
		for _, pattern := range patterns {
			if !regexp.MustCompile(pattern).Match(out) {
				return fmt.Errorf("the output does not match %q:\n%s", pattern, out)
			}
		}
		return nil
	})
	k.Logf("kubectl tombolo status %v:\n%s", args, output)
	return output
}
