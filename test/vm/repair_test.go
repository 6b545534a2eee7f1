// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
)

// TestRepair diagnoses and repairs a machine with kubectl tombolo alone. The test logs in only to break the machine and to inspect it.
func TestRepair(t *testing.T) {
	e := bootMachine(t, Options{Reboots: true})
	e.buildPlugin()
	e.writeMachineFile("/etc/tombolo/environment", "TOMBOLO_ALLOW_UPGRADES=true\nTOMBOLO_OFFLINE_MAX=1h\n")
	e.installHost()
	e.configureLogind()
	flags := []string{"--shutdown-grace-period=100s", "--offline"}
	e.startNode(flags...)
	pod := e.run("till", untilTerminated, func(p *v1.Pod) {
		withSlowHook(p)
		p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}}
	})

	e.Log("containerd does not start")
	e.runOnMachine("cp /etc/containerd/config.toml /root && echo broken >> /etc/containerd/config.toml && systemctl stop containerd")
	e.awaitCondition(v1.NodeReady, v1.ConditionFalse, "container runtime is down")
	e.requirePlugin(false, `Job for containerd.service failed`, "restart", nodeName)
	const journal = `containerd's journal:\n(.+\n)*.*containerd\[\d+\]: .*TOML`
	e.requirePlugin(false, `FAILED +runtime .*\n.*kubectl tombolo restart `+nodeName+`(?s:.*)`+journal, "status", nodeName, "--all")
	e.runOnMachine("systemctl stop containerd && cp /root/config.toml /etc/containerd")
	e.requirePlugin(true, "containerd restarted", "restart", nodeName)
	e.awaitNodeReady()
	e.requireSame(pod)

	e.Log("containerd hangs, and a new node process must first take the pods back from the offline engine")
	e.runOnMachine("systemctl kill --kill-who=main --signal=STOP containerd")
	e.stopNode()
	e.awaitOutput("journalctl --unit tombolo-host | grep -c 'Offline engine took over'", "1")
	e.runNode(append(e.node.command, flags...)...)
	e.awaitCondition(v1.NodeReady, v1.ConditionFalse, "container runtime is down")
	e.requirePlugin(false, `FAILED +runtime(?s:.*)containerd's journal:\n.*containerd`, "status", nodeName, "--all")
	e.requirePlugin(true, "containerd restarted", "restart", nodeName)
	e.awaitNodeReady()
	e.requireSame(pod)

	e.Log("The reboot runs the preStop hook, and its repetition does nothing")
	const readBootID = "cat /proc/sys/kernel/random/boot_id"
	first := e.runOnMachine(readBootID)
	e.awaitInhibitor()
	e.rebootWithPlugin()
	e.awaitFailure(pod, "Terminated", shutdownMessage)
	e.awaitOutput("cat /var/hooks/done", "drained")
	second := e.runOnMachine(readBootID)
	repetition := "/api/v1/nodes/" + nodeName + "/proxy/tombolo/reboot?bootID=" + first
	_, err := e.cluster.Kubectl(t.Context(), "create", "--filename=/dev/null", "--raw="+repetition)
	if err == nil || !strings.Contains(err.Error(), "already rebooted") || second == first {
		t.Errorf("in the boot %s, the request for the boot %s returned %v", second, first, err)
	}

	e.Log("The machine also reboots while containerd is down")
	e.runOnMachine("systemctl stop containerd")
	e.awaitCondition(v1.NodeReady, v1.ConditionFalse, "container runtime is down")
	e.rebootWithPlugin()
	if boots, err := e.machine.boots(); boots != 3 {
		t.Errorf("the machine has booted %d times, want 3: %v", boots, err)
	}
}

func (e *edge) pluginBinary() string { return filepath.Join(e.cluster.StateDir(), "kubectl-tombolo") }

func (e *edge) buildPlugin() {
	e.Helper()
	e.compile(e.pluginBinary(), "../../cmd/kubectl-tombolo")
}

// requirePlugin runs kubectl tombolo once, and checks its success and its output.
func (e *edge) requirePlugin(succeeds bool, pattern string, args ...string) {
	e.Helper()
	cmd := e.cluster.KubectlCommand(e.Context(), append([]string{"tombolo"}, args...)...)
	cmd.Env = append(cmd.Env, "PATH="+filepath.Dir(e.pluginBinary())+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	e.Logf("$ kubectl tombolo %s\n%s", strings.Join(args, " "), out)
	if (err == nil) != succeeds || !regexp.MustCompile(pattern).Match(out) {
		e.Fatalf("the command returned %v, want success=%t and output that matches %q", err, succeeds, pattern)
	}
}

// rebootWithPlugin returns once the Node is Ready in the next boot.
func (e *edge) rebootWithPlugin() {
	e.Helper()
	must(e.T, e.machine.awaitReboot(e.Context(), func() error {
		e.requirePlugin(true, "is rebooting", "restart", nodeName, "--reboot")
		return nil
	}))
	bootID := e.runOnMachine("cat /proc/sys/kernel/random/boot_id")
	e.awaitWithNode("the Node is Ready in the new boot", func() error {
		node, err := e.readyNode(nodeName)
		if err == nil && node.Status.NodeInfo.BootID != bootID {
			err = fmt.Errorf("the Node has the boot ID %s, want %s", node.Status.NodeInfo.BootID, bootID)
		}
		return err
	})
}
