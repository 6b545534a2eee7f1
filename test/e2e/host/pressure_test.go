// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

func requestingResource(name v1.ResourceName, amount string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Requests = v1.ResourceList{name: resource.MustParse(amount)}
		if strings.Contains(string(name), "/") {
			p.Spec.Containers[0].Resources.Limits = p.Spec.Containers[0].Resources.Requests
		}
	}
}

// awaitDisrupted waits until the node has failed a pod with the reason, the start of the message and a DisruptionTarget condition.
func awaitDisrupted(f *framework.Fixture, pod *v1.Pod, reason, message string) {
	f.Helper()
	status := f.AwaitPhase(pod, v1.PodFailed).Status
	disrupted := false
	for _, c := range status.Conditions {
		disrupted = disrupted || c.Type == v1.DisruptionTarget && c.Status == v1.ConditionTrue && c.Reason == v1.PodReasonTerminationByKubelet
	}
	if status.Reason != reason || !strings.HasPrefix(status.Message, message) || !disrupted {
		f.Errorf("pod %s has the status %+v, want reason %s, message %q and DisruptionTarget", pod.Name, status, reason, message)
	}
	f.AwaitEvent(pod, reason, message)
}

// TestNodePressureEviction gives a host a 100 MiB nodefs, and reserves all but 400 MiB of its memory.
func TestNodePressureEviction(t *testing.T) {
	t.Parallel()
	// All hosts of the testbed share the kernel. Allocatable memory is its memory less huge pages and the default threshold.
	shared, err := framework.SharedEnvironment(t).Cluster.Client().CoreV1().Nodes().Get(t.Context(), framework.SharedNode(t).NodeName, metav1.GetOptions{})
	framework.Must(t, err)
	usable := shared.Status.Allocatable.Memory().Value() + 100<<20
	node := framework.SharedEnvironment(t).NewNode(t)
	node.HostWrapper = []string{"sh", "-c", `for arg; do [ "$last" = --root ] && root=$arg; last=$arg; done
		mkdir -p "$root" && mount -t tmpfs -o size=100m,mode=700 tmpfs "$root" && exec "$@"`, "sh"}
	node.NodeArgs = []string{
		"--eviction-hard=memory.available<100Mi,nodefs.available<20%", "--eviction-pressure-transition-period=6s",
		fmt.Sprintf("--system-reserved=memory=%d", usable-500<<20), "--kube-reserved=memory=100Mi",
	}
	node.Start(t)
	f := framework.NewFixture(t, node)
	framework.AwaitNodeField(f, ".status.allocatable.memory", "300Mi")
	config := f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy/configz")
	if want := `"evictionHard":{"memory.available":"100Mi","nodefs.available":"20%"}`; !strings.Contains(config, want) {
		t.Errorf("/configz lacks %s: %s", want, config)
	}

	// In each round the largest pod stays within its request, and the middle one is evicted.
	round := func(name v1.ResourceName, condition string, medium v1.StorageMedium, unit int) {
		var pods []*v1.Pod
		for i, load := range []struct{ request, use int }{{9, 8}, {1, 7}, {1, 3}} {
			script := fmt.Sprintf("until [ -e /marks/%s ]; do sleep 0.2; done; dd if=/dev/zero of=/data/file bs=1M count=%d; exec sleep 1d", name, load.use*unit)
			pods = append(pods, f.CreatePod(f.NewPod(fmt.Sprintf("%s-%d", name, i), script, requestingResource(name, fmt.Sprintf("%dMi", load.request*unit)),
				framework.WithVolumes(map[string]v1.VolumeSource{"data": {EmptyDir: &v1.EmptyDirVolumeSource{Medium: medium}}}))))
		}
		for _, pod := range pods {
			f.AwaitPodReady(pod)
		}
		f.PutMark(string(name))
		status := fmt.Sprintf(`.status.conditions[?(@.type=="%s")].status`, condition)
		framework.AwaitNodeField(f, status, "True")
		awaitDisrupted(f, pods[1], "Evicted", fmt.Sprintf("The node was low on resource: %s. Threshold quantity: ", name))
		framework.AwaitNodeField(f, status, "False")
		for _, pod := range []*v1.Pod{pods[0], pods[2]} {
			f.AwaitPodReady(pod)
			f.DeletePod(pod)
		}
		f.AwaitPodGone(pods[0], framework.Timeout)
		f.AwaitPodGone(pods[2], framework.Timeout)
	}
	round(v1.ResourceMemory, "MemoryPressure", v1.StorageMediumMemory, 18)
	round(v1.ResourceEphemeralStorage, "DiskPressure", v1.StorageMediumDefault, 5)
	metrics := f.NodeMetrics()
	for _, signal := range []string{"allocatableMemory.available", "nodefs.available"} {
		if line := fmt.Sprintf("kubelet_evictions{eviction_signal=%q} 1\n", signal); !strings.Contains(metrics, line) {
			t.Errorf("the metrics lack %s", line)
		}
	}
}

func TestAdmissionCountsAndPreempts(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.NodeArgs = []string{"--capacity=cpu=10"}
	node.Start(t)
	f := framework.NewFixture(t, node)
	const sleep, seats = "exec sleep 1d", "example.com/seats"

	f.Kubectl("patch", "node", f.NodeName, "--subresource=status", "-p", `{"status":{"capacity":{"example.com/seats":"2"}}}`)
	framework.AwaitNodeField(f, `.status.allocatable.example\.com/seats`, "2")
	ordinary := f.CreatePod(f.NewPod("ordinary", sleep, requestingResource(v1.ResourceCPU, "6"), framework.WithPreStop("touch /marks/stopped"), framework.WithGracePeriod(10), func(p *v1.Pod) {
		p.Spec.Containers[0].Command[2] = "trap exit TERM; sleep 1d & wait"
	}))
	undeclared := f.CreatePod(f.NewPod("undeclared", sleep, f.BindToNode, requestingResource("example.com/other", "1")))
	f.AwaitPodReady(f.CreatePod(f.NewPod("seated", sleep, requestingResource(seats, "1"))))
	if got := f.AwaitPhase(f.CreatePod(f.NewPod("standing", sleep, f.BindToNode, requestingResource(seats, "2"))), v1.PodFailed).Status; got.Reason != "OutOf"+seats {
		t.Errorf("a pod without a seat has the reason %q: %s", got.Reason, got.Message)
	}
	f.AwaitPodReady(undeclared)
	f.Kubectl("patch", "node", f.NodeName, "--subresource=status", "-p", `{"status":{"capacity":{"example.com/seats":null}}}`)
	framework.AwaitNodeField(f, `.status.allocatable.example\.com/seats`, "")

	f.AwaitPodReady(ordinary)
	critical := f.CreatePod(f.NewPod("critical", sleep, f.BindToNode, requestingResource(v1.ResourceCPU, "6"), func(p *v1.Pod) {
		p.Spec.PriorityClassName = "system-node-critical"
	}))
	awaitDisrupted(f, ordinary, "Preempting", "Preempted in order to admit critical pod")
	f.AwaitMark("stopped")
	f.AwaitPodReady(critical)
}

func TestUnsupportedDeploymentKeepsOnePendingPod(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	labels := map[string]string{"app": "iscsi"}
	spec := f.NewPod("iscsi", "exec sleep 1d", framework.WithVolumes(map[string]v1.VolumeSource{"iscsi": {ISCSI: &v1.ISCSIVolumeSource{TargetPortal: "192.0.2.1", IQN: "iqn.2026-01.com.example:disk"}}})).Spec
	_, err := f.Client().AppsV1().Deployments(f.Namespace).Create(t.Context(), &appsv1.Deployment{
		Name: "iscsi",
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}, metav1.CreateOptions{})
	framework.Must(t, err)
	var pod *v1.Pod
	poll.Eventually(t, framework.Timeout, "one pod is Pending with the reason", func() error {
		list, err := f.Client().CoreV1().Pods(f.Namespace).List(t.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		if len(list.Items) != 1 {
			return fmt.Errorf("%d pods", len(list.Items))
		}
		if pod = &list.Items[0]; pod.Status.Phase != v1.PodPending || pod.Status.Reason != "UnsupportedPodSpec" {
			return fmt.Errorf("status %+v", pod.Status)
		}
		return nil
	})
	f.AwaitEvent(pod, "UnsupportedPodSpec", "spec.volumes[1].iscsi")
	f.Kubectl("delete", "deployment", "iscsi")
	f.AwaitPodGone(pod, framework.Timeout)
}
