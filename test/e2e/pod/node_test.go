// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// TestNodeStatusDescribesHost checks that `kubectl get nodes -o wide` and `kubectl describe node` show the remote host's data.
func TestNodeStatusDescribesHost(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	onHost := func(name string, args ...string) string {
		out, err := f.Host.Exec(t.Context(), name, args...)
		framework.Must(t, err)
		return strings.TrimSpace(out)
	}
	kernel := onHost("uname", "-r")
	version := strings.TrimPrefix(strings.Fields(onHost("containerd", "--version"))[2], "v")
	row := f.Kubectl("get", "node", f.NodeName, "-o", "wide", "--no-headers")
	for _, want := range []string{"Ready", kernel, "containerd://", version} {
		if !strings.Contains(row, want) {
			t.Errorf("kubectl get node does not show %q: %s", want, row)
		}
	}
	node, err := f.Client().CoreV1().Nodes().Get(t.Context(), f.NodeName, metav1.GetOptions{})
	framework.Must(t, err)
	if got, want := node.Status.NodeInfo.MachineID, onHost("cat", "/etc/machine-id"); got != want {
		t.Errorf("machine id %q, want the host's %q", got, want)
	}
	for label, want := range map[string]string{v1.LabelOSStable: "linux", v1.LabelHostname: f.NodeName, v1.LabelArchStable: node.Status.NodeInfo.Architecture} {
		if got := node.Labels[label]; got != want {
			t.Errorf("label %s is %q, want %q", label, got, want)
		}
	}
	if got, want := node.Status.Capacity.Cpu().String(), onHost("nproc"); got != want {
		t.Errorf("capacity of cpu %s, want %s", got, want)
	}
	for _, resource := range []v1.ResourceName{v1.ResourceMemory, v1.ResourcePods, v1.ResourceEphemeralStorage} {
		if q := node.Status.Allocatable[resource]; q.IsZero() {
			t.Errorf("no allocatable %s", resource)
		}
	}
	for _, condition := range []v1.NodeConditionType{v1.NodeReady, v1.NodeMemoryPressure, v1.NodeDiskPressure, v1.NodePIDPressure} {
		if !hasCondition(node, condition) {
			t.Errorf("no condition %s in %+v", condition, node.Status.Conditions)
		}
	}
	poll.Eventually(t, framework.Timeout, "the lease is renewed", func() error {
		lease, err := f.Client().CoordinationV1().Leases("kube-node-lease").Get(t.Context(), f.NodeName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if lease.Spec.RenewTime == nil || time.Since(lease.Spec.RenewTime.Time) > 20*time.Second {
			return fmt.Errorf("renewed %v", lease.Spec.RenewTime)
		}
		return nil
	})
}

func hasCondition(node *v1.Node, wanted v1.NodeConditionType) bool {
	for _, c := range node.Status.Conditions {
		if c.Type == wanted && c.Reason != "" && c.Message != "" {
			return true
		}
	}
	return false
}

// TestKubeletAPIRejectsUnauthenticatedClients checks that a request without credentials gets only a denial, including the health check.
func TestKubeletAPIRejectsUnauthenticatedClients(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	if got := f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy/healthz"); got != "ok" {
		t.Errorf("healthz through the API server: %q", got)
	}
	pods := f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy/pods")
	if !strings.HasPrefix(pods, `{"kind":"PodList"`) {
		t.Errorf("pods through the API server: %.100s", pods)
	}
	for _, path := range []string{"/healthz", "/pods", "/runningpods/", "/metrics", "/metrics/probes", "/metrics/resource", "/metrics/cadvisor", "/stats/summary", "/containerLogs/default/x/y"} {
		if status := kubeletAPI(f, path); status != 401 && status != 403 {
			t.Errorf("%s without credentials: status %d", path, status)
		}
	}
}

// TestPodResourceUsageIsReported covers the resource metrics (kubectl top, autoscalers), the cAdvisor metrics (dashboards) and the summary
// API (agents).
func TestPodResourceUsageIsReported(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("busy", `i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done; exec sleep 1d`)))
	of := fmt.Sprintf(`{container="main",namespace="%s",pod="%s"}`, pod.Namespace, pod.Name)
	serves := func(path string) string { return f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy"+path) }
	poll.Eventually(t, framework.Timeout, "what the node and the pod use", func() error {
		values := map[string]float64{}
		for line := range strings.Lines(serves("/metrics/resource")) {
			if fields := strings.Fields(line); fields[0] != "#" {
				values[fields[0]], _ = strconv.ParseFloat(fields[1], 64)
			}
		}
		for _, name := range []string{
			"node_cpu_usage_seconds_total", "node_memory_working_set_bytes", "container_cpu_usage_seconds_total" + of,
			"container_memory_working_set_bytes" + of, "container_start_time_seconds" + of,
		} {
			if values[name] <= 0 {
				return fmt.Errorf("%s is %v", name, values[name])
			}
		}
		return nil
	})
	for _, metric := range []string{
		fmt.Sprintf(`container_network_receive_bytes_total{container="",id="/pod%s",image="%s",interface="eth0",name="%s",namespace="%s",pod="%s"}`,
			pod.UID, images.Pause, f.Sandboxes(pod)[0].GetId(), pod.Namespace, pod.Name),
		`container_cpu_usage_seconds_total{container="main",cpu="total",id="/` + strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://"),
	} {
		if got := serves("/metrics/cadvisor"); !strings.Contains(got, metric) {
			t.Errorf("no %s in\n%s", metric, got)
		}
	}
	var summary stats.Summary
	if err := json.Unmarshal([]byte(serves("/stats/summary")), &summary); err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(summary.Pods, func(p stats.PodStats) bool { return p.PodRef.UID == string(pod.UID) })
	if i < 0 || summary.Pods[i].Network == nil || *summary.Pods[i].Network.RxBytes == 0 || *summary.Pods[i].CPU.UsageCoreNanoSeconds == 0 {
		t.Errorf("the pod is not in the summary, or without its use: %+v", summary.Pods)
	}
	f.ForceDeletePod(pod)
}

// TestPodRunsWithInProcessHost uses --host unix://.
func TestPodRunsWithInProcessHost(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.InProcess = true
	node.Start(t)
	f := framework.NewFixture(t, node)
	pod := f.CreatePod(f.NewPod("ashore", `trap "echo told to stop; exit 0" TERM; echo running; sleep 1d & while :; do wait; done`,
		framework.WithGracePeriod(20), framework.WithPreStop(`touch /marks/hook`), framework.WithInitContainer("first", `touch /marks/first`)))
	pod = f.AwaitPodReady(pod)
	f.AwaitMark("first")
	f.AwaitPodLogs("running\n", "ashore")
	if got := f.Kubectl("exec", "ashore", "--", "cat", "/proc/sys/kernel/hostname"); got != "ashore\n" {
		t.Errorf("exec: %q", got)
	}
	d := f.WatchDeletion(pod, framework.Timeout)
	f.RequireStopped(d)
	if f.MarkTime("hook").IsZero() {
		t.Error("the hook did not run")
	}
	if state := d.Last.Status.ContainerStatuses[0].State.Terminated; state == nil || state.ExitCode != 0 {
		t.Errorf("the container ended as %+v", state)
	}
	f.AwaitPodCollected(pod)
}
