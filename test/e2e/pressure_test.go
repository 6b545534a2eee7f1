// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func requestingResource(name v1.ResourceName, amount string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Requests = v1.ResourceList{name: resource.MustParse(amount)}
		if strings.Contains(string(name), "/") {
			p.Spec.Containers[0].Resources.Limits = p.Spec.Containers[0].Resources.Requests
		}
	}
}

// bound bypasses the scheduler.
func (k *tester) bound(p *v1.Pod) { p.Spec.NodeName = k.name }

// awaitNodeField waits until a JSONPath expression on the Node has a value.
func awaitNodeField(k *tester, path, want string) {
	k.Helper()
	eventually(k.T, usual, path+" is "+want, func() error {
		node, err := k.tryKubectl(nil, "get", "node", k.name, "-o", "jsonpath={"+path+"}")
		if err == nil && node != want {
			err = fmt.Errorf("it is %q", node)
		}
		return err
	})
}

// awaitDisrupted waits until the node has failed a pod with the reason, the start of the message and a DisruptionTarget condition.
func awaitDisrupted(k *tester, pod *v1.Pod, reason, message string) {
	k.Helper()
	status := k.awaitPhase(pod, v1.PodFailed).Status
	disrupted := false
	for _, c := range status.Conditions {
		disrupted = disrupted || c.Type == v1.DisruptionTarget && c.Status == v1.ConditionTrue && c.Reason == v1.PodReasonTerminationByKubelet
	}
	if status.Reason != reason || !strings.HasPrefix(status.Message, message) || !disrupted {
		k.Errorf("pod %s has the status %+v, want reason %s, message %q and DisruptionTarget", pod.Name, status, reason, message)
	}
	k.awaitEvent(pod, reason, message)
}

// TestNodePressureEviction gives a host a 100 MiB nodefs, and reserves all but 400 MiB of its memory.
func TestNodePressureEviction(t *testing.T) {
	t.Parallel()
	// All hosts of the testbed share the kernel. Allocatable memory is its memory less huge pages and the default threshold.
	calm, err := require(t).cluster.Client().CoreV1().Nodes().Get(t.Context(), require(t).calm.name, metav1.GetOptions{})
	must(t, err)
	usable := calm.Status.Allocatable.Memory().Value() + 100<<20
	s := require(t).newSite("cramped")
	s.hostWrapper = []string{"sh", "-c", `for arg; do [ "$last" = --root ] && root=$arg; last=$arg; done
		mkdir -p "$root" && mount -t tmpfs -o size=100m,mode=700 tmpfs "$root" && exec "$@"`, "sh"}
	s.nodeArgs = []string{
		"--eviction-hard=memory.available<100Mi,nodefs.available<20%", "--eviction-pressure-transition-period=6s",
		fmt.Sprintf("--system-reserved=memory=%d", usable-500<<20), "--kube-reserved=memory=100Mi",
	}
	s.startFor(t)
	k := on(t, s)
	awaitNodeField(k, ".status.allocatable.memory", "300Mi")
	config := k.kubectl("get", "--raw", "/api/v1/nodes/"+k.name+"/proxy/configz")
	if want := `"evictionHard":{"memory.available":"100Mi","nodefs.available":"20%"}`; !strings.Contains(config, want) {
		t.Errorf("/configz lacks %s: %s", want, config)
	}

	// In each round the largest pod stays within its request, and the middle one is evicted.
	round := func(name v1.ResourceName, condition string, medium v1.StorageMedium, unit int) {
		var pods []*v1.Pod
		for i, load := range []struct{ request, use int }{{9, 8}, {1, 7}, {1, 3}} {
			script := fmt.Sprintf("until [ -e /marks/%s ]; do sleep 0.2; done; dd if=/dev/zero of=/data/file bs=1M count=%d; exec sleep 1d", name, load.use*unit)
			pods = append(pods, k.create(k.pod(fmt.Sprintf("%s-%d", name, i), script, requestingResource(name, fmt.Sprintf("%dMi", load.request*unit)),
				volumes(map[string]v1.VolumeSource{"data": {EmptyDir: &v1.EmptyDirVolumeSource{Medium: medium}}}))))
		}
		for _, pod := range pods {
			k.awaitPodReady(pod)
		}
		k.put(string(name))
		status := fmt.Sprintf(`.status.conditions[?(@.type=="%s")].status`, condition)
		awaitNodeField(k, status, "True")
		awaitDisrupted(k, pods[1], "Evicted", fmt.Sprintf("The node was low on resource: %s. Threshold quantity: ", name))
		awaitNodeField(k, status, "False")
		for _, pod := range []*v1.Pod{pods[0], pods[2]} {
			k.awaitPodReady(pod)
			k.remove(pod)
		}
		k.awaitGone(pods[0], usual)
		k.awaitGone(pods[2], usual)
	}
	round(v1.ResourceMemory, "MemoryPressure", v1.StorageMediumMemory, 18)
	round(v1.ResourceEphemeralStorage, "DiskPressure", v1.StorageMediumDefault, 5)
	metrics := k.nodeMetrics()
	for _, signal := range []string{"allocatableMemory.available", "nodefs.available"} {
		if line := fmt.Sprintf("kubelet_evictions{eviction_signal=%q} 1\n", signal); !strings.Contains(metrics, line) {
			t.Errorf("the metrics lack %s", line)
		}
	}
}

func TestAdmissionCountsAndPreempts(t *testing.T) {
	t.Parallel()
	s := require(t).newSite("admitting")
	s.nodeArgs = []string{"--capacity=cpu=10"}
	s.startFor(t)
	k := on(t, s)
	const sleep, seats = "exec sleep 1d", "example.com/seats"

	k.kubectl("patch", "node", k.name, "--subresource=status", "-p", `{"status":{"capacity":{"example.com/seats":"2"}}}`)
	awaitNodeField(k, `.status.allocatable.example\.com/seats`, "2")
	ordinary := k.create(k.pod("ordinary", sleep, requestingResource(v1.ResourceCPU, "6"), preStop("touch /marks/stopped"), grace(10), func(p *v1.Pod) {
		p.Spec.Containers[0].Command[2] = "trap exit TERM; sleep 1d & wait"
	}))
	undeclared := k.create(k.pod("undeclared", sleep, k.bound, requestingResource("example.com/other", "1")))
	k.awaitPodReady(k.create(k.pod("seated", sleep, requestingResource(seats, "1"))))
	if got := k.awaitPhase(k.create(k.pod("standing", sleep, k.bound, requestingResource(seats, "2"))), v1.PodFailed).Status; got.Reason != "OutOf"+seats {
		t.Errorf("a pod without a seat has the reason %q: %s", got.Reason, got.Message)
	}
	k.awaitPodReady(undeclared)
	k.kubectl("patch", "node", k.name, "--subresource=status", "-p", `{"status":{"capacity":{"example.com/seats":null}}}`)
	awaitNodeField(k, `.status.allocatable.example\.com/seats`, "")

	k.awaitPodReady(ordinary)
	critical := k.create(k.pod("critical", sleep, k.bound, requestingResource(v1.ResourceCPU, "6"), func(p *v1.Pod) {
		p.Spec.PriorityClassName = "system-node-critical"
	}))
	awaitDisrupted(k, ordinary, "Preempting", "Preempted in order to admit critical pod")
	k.awaitMark("stopped")
	k.awaitPodReady(critical)
}

func TestUnsupportedDeploymentKeepsOnePendingPod(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	labels := map[string]string{"app": "nfs"}
	spec := k.pod("nfs", "exec sleep 1d", volumes(map[string]v1.VolumeSource{"nfs": {NFS: &v1.NFSVolumeSource{Server: "192.0.2.1", Path: "/"}}})).Spec
	_, err := k.client().AppsV1().Deployments(k.namespace).Create(t.Context(), &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Name: "nfs"},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	var pod *v1.Pod
	eventually(t, usual, "one pod is Pending with the reason", func() error {
		list, err := k.client().CoreV1().Pods(k.namespace).List(t.Context(), metav1.ListOptions{})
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
	k.awaitEvent(pod, "UnsupportedPodSpec", "spec.volumes[1].nfs")
	k.kubectl("delete", "deployment", "nfs")
	k.awaitGone(pod, usual)
}
