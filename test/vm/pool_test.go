// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	poolName = "spot"
	poolNode = poolName + "-0"
)

// TestPoolService runs the units that "tombolo host join" installs through a restart, a revocation and a reboot.
func TestPoolService(t *testing.T) {
	e := bootMachine(t, Options{NoCNI: true, Reboots: true})
	join := payloadDir + "/tombolo host join " + e.startPool() + " --install-service --leave-on-shutdown"
	e.writeMachineFile("/etc/tombolo/environment", "LEAVE_TIMEOUT=5m\n") // the CPU is emulated
	e.Log(e.runOnMachine(join))
	node := e.awaitNewPoolNode("")
	if out := e.runOnMachine("systemd-analyze verify tombolo-host.service tombolo-pool.service 2>&1"); out != "" {
		t.Errorf("systemd-analyze verify printed %q for the units, want no output", out)
	}

	e.Log("Restarting the service and repeating the join keep the node and its pod")
	pod := e.run("kept", untilTerminated, func(*v1.Pod) {})
	const hostPID = "systemctl show --property=MainPID tombolo-host"
	before := e.runOnMachine("systemctl restart tombolo-host && " + hostPID)
	if out := e.runOnMachine(join); !strings.Contains(out, "already holds") || e.runOnMachine(hostPID) != before {
		t.Errorf("the repeated join printed %q, want \"already holds\" and an unchanged PID of tombolo host", out)
	}
	if now := e.awaitNewPoolNode(""); now != node {
		t.Errorf("the Node has the UID %s after the repeated join, want %s as before", now, node)
	}
	e.await(pod, "is still Ready", ready)

	e.Log("After a revocation, the confined host process removes the pod and the pod network")
	e.poolToken("revoke", poolNode)
	e.awaitOutput("journalctl --unit tombolo-host | grep -c 'Removed the pods of the former node'", "1")
	const leftovers = "ctr --namespace k8s.io containers list --quiet && " +
		"{ ls -A /var/lib/tombolo/pods /etc/cni/net.d | grep -v '^/' || true; }"
	if left := e.runOnMachine(leftovers); left != "" {
		t.Errorf("the former node left %q on the machine, want nothing", left)
	}
	e.Log(e.runOnMachine(join))
	e.awaitNewPoolNode(node)

	e.requireNodeOutlivesReboot(e.run("rebooted", untilTerminated, func(p *v1.Pod) {
		withSlowHook(p)
		p.Spec.RestartPolicy = v1.RestartPolicyAlways
	}))
	e.run("after-reboot", untilTerminated, func(*v1.Pod) {})
}

// withSlowHook adds a preStop hook that leaves a file on the host, unless systemd kills the container first.
func withSlowHook(p *v1.Pod) {
	p.Spec.TerminationGracePeriodSeconds = new(int64(120))
	p.Spec.Volumes = []v1.Volume{{Name: "hooks",
		HostPath: &v1.HostPathVolumeSource{Path: "/var/hooks", Type: new(v1.HostPathDirectoryOrCreate)}}}
	c := &p.Spec.Containers[0]
	c.VolumeMounts = []v1.VolumeMount{{Name: "hooks", MountPath: "/hooks"}}
	c.Lifecycle = &v1.Lifecycle{PreStop: &v1.LifecycleHandler{Exec: &v1.ExecAction{Command: []string{"sh", "-c", "sleep 8; echo drained > /hooks/done"}}}}
}

// startPool starts a pool with one slot, and returns TOKEN@HOST:PORT. Its process has the administrator's credentials.
func (e *edge) startPool() string {
	e.Helper()
	e.kubectl("create", "secret", "generic", poolName)
	_, err := e.cluster.Client().CoordinationV1().Leases(v1.NamespaceDefault).Create(e.Context(),
		&coordinationv1.Lease{Name: poolNode}, metav1.CreateOptions{})
	must(e.T, err)
	e.allowNetwork()
	e.kubectl("create", "clusterrolebinding", poolName, "--clusterrole=network", "--user=system:node:"+poolNode)
	ip := e.cluster.Address().String()
	port := func() string {
		number, err := e.cluster.FreePort()
		must(e.T, err)
		return strconv.Itoa(number)
	}
	endpoint := net.JoinHostPort(ip, port())
	e.node.command = []string{
		"node", "--pool", poolName, "--pool-secret", "default/" + poolName, "--kubeconfig", e.cluster.Kubeconfig(), "--client-ca-file", e.cluster.CAFile(),
		"--node-ip", ip, "--address", ip, "--port", port(), "--listen", endpoint, "--pool-listen", net.JoinHostPort(ip, port()),
		"--register-with-taints=", "--pod-cidr=10.251.0.0/24", "--peer-port=-1",
	}
	e.runNode(e.node.command...)
	e.awaitWithNode("the pool has created its CA", func() error {
		secret, err := e.cluster.Client().CoreV1().Secrets(v1.NamespaceDefault).Get(e.Context(), poolName, metav1.GetOptions{})
		if err == nil && len(secret.Data) == 0 {
			err = fmt.Errorf("the pool's Secret is empty, and its log ends with:\n%s", e.node.process.LogTail(5))
		}
		return err
	})
	return e.poolToken("create") + "@" + endpoint
}

func (e *edge) poolToken(args ...string) string {
	e.Helper()
	args = slices.Insert(args, 1, "--pool-secret", "default/"+poolName, "--kubeconfig", e.cluster.Kubeconfig())
	out, err := e.cluster.Command(e.Context(), e.binary, append([]string{"token"}, args...)...).CombinedOutput()
	if err != nil {
		e.Fatalf("tombolo token %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// awaitNewPoolNode waits until the slot has a Ready Node other than previous, and returns its UID.
func (e *edge) awaitNewPoolNode(previous types.UID) (uid types.UID) {
	e.Helper()
	e.awaitWithNode("a new Node is Ready", func() error {
		node, err := e.readyNode(poolNode)
		if err != nil {
			return err
		}
		if uid = node.UID; uid == previous {
			return fmt.Errorf("the Node %s still exists", uid)
		}
		return nil
	})
	return uid
}
