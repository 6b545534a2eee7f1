// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// podCgroups returns the directories of the pod's cgroup in every hierarchy of the host.
func podCgroups(f *framework.Fixture, pod *v1.Pod) []string {
	f.Helper()
	// find reports errors for other pods' cgroups that vanish meanwhile.
	out, err := f.Host.Exec(f.Context(), "sh", "-c", `find /sys/fs/cgroup -type d -path '*/tombolo/kubepods/*' -name "pod$1" || true`, "sh", string(pod.UID))
	framework.Must(f.T, err)
	return strings.Fields(out)
}

// cgroupFile returns the content of the first file of these names in the pod's group or a group above it.
func cgroupFile(f *framework.Fixture, pod *v1.Pod, above string, names ...string) string {
	f.Helper()
	for _, dir := range podCgroups(f, pod) {
		for _, name := range names {
			if out, err := f.Host.Exec(f.Context(), "cat", dir+above+"/"+name); err == nil {
				return name + "=" + strings.TrimSpace(out)
			}
		}
	}
	f.Fatalf("no %q in the groups %q", names, podCgroups(f, pod))
	return ""
}

// TestPodCgroupHoldsContainersAndIsRemovedWithPod covers each QoS class.
func TestPodCgroupHoldsContainersAndIsRemovedWithPod(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	for _, tt := range []struct {
		name, class, score    string // score is how readily the kernel kills it, or its first digit; "" if that is up to containerd's rights
		resources             v1.ResourceRequirements
		memory, shares, quota []string
	}{
		{"besteffort", "besteffort", "1000", v1.ResourceRequirements{}, nil, []string{"cpu.shares=2", "cpu.weight=1"}, []string{"cpu.cfs_quota_us=-1", "cpu.max=max 100000"}},
		{"burstable", "burstable", "9", v1.ResourceRequirements{Requests: framework.CPUAndMemory("100m", "16Mi"), Limits: framework.CPUAndMemory("200m", "64Mi")},
			[]string{"memory.limit_in_bytes=67108864", "memory.max=67108864"}, []string{"cpu.shares=102", "cpu.weight=4"}, []string{"cpu.cfs_quota_us=20000", "cpu.max=20000 100000"}},
		{"guaranteed", "", "", v1.ResourceRequirements{Requests: framework.CPUAndMemory("100m", "32Mi"), Limits: framework.CPUAndMemory("100m", "32Mi")},
			[]string{"memory.limit_in_bytes=33554432", "memory.max=33554432"}, []string{"cpu.shares=102", "cpu.weight=4"}, []string{"cpu.cfs_quota_us=10000", "cpu.max=10000 100000"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := f.Subtest(t)
			pod := f.AwaitPodReady(f.CreatePod(f.NewPod(tt.name, `echo "score $(cat /proc/self/oom_score_adj)" > /marks/$HOSTNAME; exec sleep 1d`,
				func(p *v1.Pod) { p.Spec.Containers[0].Resources = tt.resources })))
			f.AwaitMarkText(tt.name, "score "+tt.score, framework.Timeout)
			groups := podCgroups(f, pod)
			if len(groups) == 0 {
				t.Fatal("it has none")
			}
			for _, dir := range groups {
				if !strings.HasSuffix(dir, strings.ReplaceAll("/tombolo/kubepods/"+tt.class+"/pod"+string(pod.UID), "//", "/")) {
					t.Errorf("it is at %s", dir)
				}
			}
			requireOneOf(f, tt.shares, cgroupFile(f, pod, "", "cpu.shares", "cpu.weight"))
			requireOneOf(f, tt.quota, cgroupFile(f, pod, "", "cpu.cfs_quota_us", "cpu.max"))
			if tt.memory != nil {
				requireOneOf(f, tt.memory, cgroupFile(f, pod, "", "memory.limit_in_bytes", "memory.max"))
			}
			id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
			if _, err := f.Host.Exec(t.Context(), "test", "-d", groups[0]+"/"+id); err != nil {
				t.Errorf("its container is elsewhere: %v", err)
			}
			if above := cgroupFile(f, pod, "/..", "cpu.shares", "cpu.weight"); tt.class != "" {
				requireOneOf(f, []string{"cpu.shares", "cpu.weight"}, strings.Split(above, "=")[0])
			} else { // the kubepods cgroup has the CPU weight of the whole machine
				cpus := runtime.NumCPU()
				requireOneOf(f, []string{fmt.Sprintf("cpu.shares=%d", cpus*1024), fmt.Sprintf("cpu.weight=%d", 1+(cpus*1024-2)*9999/262142)}, above)
			}
			f.DeletePod(pod)
			f.AwaitPodGone(pod, framework.Timeout)
			poll.Eventually(t, framework.Timeout, "the end of its control group", func() error {
				if left := podCgroups(f, pod); len(left) > 0 {
					return fmt.Errorf("left: %q", left)
				}
				return nil
			})
		})
	}
}

func requireOneOf(f *framework.Fixture, want []string, got string) {
	f.Helper()
	if !slices.Contains(want, got) {
		f.Errorf("got %s, want one of %q", got, want)
	}
}

// TestPodLevelResourceLimits although none of its containers is, and resized as a whole.
func TestPodLevelResourceLimits(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.RequireKubernetes("1.36", "InPlacePodLevelResourcesVerticalScaling")
	pod := f.CreatePod(f.NewPod("whole", `exec sleep 1d`, func(p *v1.Pod) {
		p.Spec.Resources = &v1.ResourceRequirements{Requests: framework.CPUAndMemory("100m", "32Mi"), Limits: framework.CPUAndMemory("300m", "48Mi")}
	}))
	pod = f.AwaitPodReady(pod)
	requireOneOf(f, []string{"memory.limit_in_bytes=50331648", "memory.max=50331648"}, cgroupFile(f, pod, "", "memory.limit_in_bytes", "memory.max"))
	requireOneOf(f, []string{"cpu.cfs_quota_us=30000", "cpu.max=30000 100000"}, cgroupFile(f, pod, "", "cpu.cfs_quota_us", "cpu.max"))

	for _, next := range []struct {
		cpu, memory string
		quota       int
	}{{"500m", "96Mi", 50000}, {"200m", "64Mi", 20000}} {
		want := v1.ResourceRequirements{Requests: framework.CPUAndMemory("100m", "32Mi"), Limits: framework.CPUAndMemory(next.cpu, next.memory)}
		framework.ResizePod(f, pod, func(p *v1.Pod) { p.Spec.Resources = &want })
		pod = f.AwaitPod(pod, framework.Timeout, "is resized as a whole", func(p *v1.Pod) error {
			for _, c := range p.Status.Conditions {
				if c.Type == v1.PodResizePending || c.Type == v1.PodResizeInProgress {
					return fmt.Errorf("condition %+v", c)
				}
			}
			if st := p.Status; st.Resources == nil || !equality.Semantic.DeepEqual(*st.Resources, want) ||
				!equality.Semantic.DeepEqual(st.AllocatedResources, want.Requests) || st.ObservedGeneration != p.Generation {
				return fmt.Errorf("resources %+v, allocated %v, generation %d of %d", st.Resources, st.AllocatedResources, st.ObservedGeneration, p.Generation)
			}
			return nil
		})
		memory := want.Limits.Memory().Value()
		requireOneOf(f, []string{fmt.Sprint("memory.limit_in_bytes=", memory), fmt.Sprint("memory.max=", memory)},
			cgroupFile(f, pod, "", "memory.limit_in_bytes", "memory.max"))
		requireOneOf(f, []string{fmt.Sprint("cpu.cfs_quota_us=", next.quota), fmt.Sprintf("cpu.max=%d 100000", next.quota)},
			cgroupFile(f, pod, "", "cpu.cfs_quota_us", "cpu.max"))
		if has := framework.ReadContainerCgroup(f, pod, "main"); has.Memory != memory || has.CPU != int64(next.quota)/100 {
			t.Errorf("its container, which leaves its limits to it, has %+v", has)
		}
	}
	f.AwaitEvent(pod, "ResizeCompleted", "Pod resize completed")
	f.RequireNeverRestarted(pod)
}

// TestHugePagesCapacityAndAdmission checks that the node reports its huge pages, and rejects a pod that requests more.
func TestHugePagesCapacityAndAdmission(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	node, err := f.Client().CoreV1().Nodes().Get(t.Context(), f.NodeName, metav1.GetOptions{})
	framework.Must(t, err)
	sizes, err := filepath.Glob("/sys/kernel/mm/hugepages/hugepages-*kB")
	framework.Must(t, err)
	told := 0
	for name := range node.Status.Capacity {
		if strings.HasPrefix(string(name), v1.ResourceHugePagesPrefix) {
			told++
		}
	}
	if told != len(sizes) {
		t.Errorf("the node tells %d sizes of huge pages of %d: %v", told, len(sizes), node.Status.Capacity)
	}
	pod := f.CreatePod(f.NewPod("greedy", `exec sleep 1d`, func(p *v1.Pod) {
		much := v1.ResourceList{"hugepages-2Mi": resource.MustParse("64Ti"), v1.ResourceMemory: resource.MustParse("16Mi")}
		p.Spec.NodeSelector, p.Spec.NodeName = nil, f.NodeName // past the scheduler
		p.Spec.Containers[0].Resources = v1.ResourceRequirements{Requests: much, Limits: much}
	}))
	f.AwaitPod(pod, framework.Timeout, "is refused", func(p *v1.Pod) error {
		if p.Status.Phase != v1.PodFailed || p.Status.Reason != "OutOfhugepages-2Mi" {
			return fmt.Errorf("it is %s: %s, %s", p.Status.Phase, p.Status.Reason, p.Status.Message)
		}
		return nil
	})
}

// TestOOMKillIsDistinguishedFromSIGKILL compares an OOM kill with a plain SIGKILL.
func TestOOMKillIsDistinguishedFromSIGKILL(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	pod := f.CreatePod(f.NewPod("killed", `exec tail /dev/zero`, framework.WithRestartPolicy(v1.RestartPolicyNever), withSecondContainer(`kill -9 $$; exit 137`), func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = framework.CPUAndMemory("1", "16Mi")
	}))
	pod = f.AwaitPhase(pod, v1.PodFailed)
	for i, want := range []string{"OOMKilled", "Error"} {
		if end := pod.Status.ContainerStatuses[i].State.Terminated; end == nil || end.ExitCode != 137 || end.Reason != want {
			t.Errorf("container %s ended with %+v, want %s", pod.Status.ContainerStatuses[i].Name, end, want)
		}
	}
}
