// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// awaitPositive waits until the metrics at path have a positive series for each list of substrings.
func awaitPositive(f *framework.Fixture, path string, series ...[]string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "metrics at "+path, func() error {
		body, err := framework.GetViaNodeProxy(f, path)
		if err != nil {
			return err
		}
		for _, parts := range series {
			if !slices.ContainsFunc(strings.Split(body, "\n"), func(line string) bool {
				if strings.HasPrefix(line, "#") || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
					return false
				}
				value, _ := strconv.ParseFloat(strings.Fields(line)[1], 64)
				return value > 0
			}) {
				return fmt.Errorf("no positive series has %q", parts)
			}
		}
		return nil
	})
}

// allowStatusz lets the API server read /statusz, which system:kubelet-api-admin does not cover.
func allowStatusz(f *framework.Fixture) {
	f.Helper()
	const apiServer = "kube-apiserver-kubelet-client"
	meta := metav1.ObjectMeta{Name: f.Namespace + "-statusz"}
	_, err := f.Client().RbacV1().ClusterRoles().Create(f.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
		{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{"nodes/statusz"}},
	}}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	_, err = f.Client().RbacV1().ClusterRoleBindings().Create(f.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: meta.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: apiServer}},
	}, metav1.CreateOptions{})
	framework.Must(f.T, err)
	poll.Eventually(f.T, framework.Timeout, "the binding is in effect", func() error { // the node would cache a denial
		_, err := f.TryKubectl(nil, "auth", "can-i", "get", "nodes", "--subresource=statusz", "--as="+apiServer)
		return err
	})
}

func TestKubeletAPIDescribesTheNodeProcess(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	allowStatusz(f)
	body, err := framework.GetViaNodeProxy(f, "/configz")
	framework.Must(t, err)
	var configz struct {
		Config kubeletconfig.KubeletConfiguration `json:"kubeletconfig"`
	}
	framework.Must(t, json.Unmarshal([]byte(body), &configz))
	if c := configz.Config; c.Kind != "KubeletConfiguration" || c.MaxPods == 0 || c.Port == 0 || c.CgroupDriver == "" || *c.EnableSystemLogHandler {
		t.Errorf("/configz: %s", body)
	}
	for path, want := range map[string]string{
		"/statusz": "kubelet statusz", "/flagz": f.NodeName, "/debug/pprof/goroutine?debug=1": "goroutine profile",
	} {
		if body, err := framework.GetViaNodeProxy(f, path); err != nil || !strings.Contains(body, want) {
			t.Errorf("%s: got %.300q, %v; want %q", path, body, err, want)
		}
	}
	if body, err := framework.GetViaNodeProxy(f, "/logs/"); err == nil || !strings.Contains(body, "logs endpoint is disabled.") {
		t.Errorf("/logs/ by default: %.300q, %v", body, err)
	}
	for _, path := range []string{"/configz", "/flagz", "/statusz", "/logs/", "/debug/pprof/"} {
		if status := kubeletAPI(f, path); status != 401 {
			t.Errorf("%s without credentials: status %d", path, status)
		}
	}
	awaitPositive(f, "/metrics", []string{"rest_client_requests_total", `code="200"`}, []string{"rest_client_request_duration_seconds_count"})
}

func TestStorageThrottlingAndTrafficAreReported(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	framework.CreatePVAndPVC(f, "local", v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{Path: f.MarkDir}}, v1.PersistentVolumeFilesystem)
	framework.CreatePVAndPVC(f, "path", v1.PersistentVolumeSource{HostPath: &v1.HostPathVolumeSource{Path: f.MarkDir}}, v1.PersistentVolumeFilesystem)
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("measured", `i=0; while [ $i -lt 30000 ]; do i=$((i+1)); done; exec sleep 1d`, f.BindToNode,
		framework.WithInitContainer("fill", `head -c 1048576 /dev/zero > /scratch/file`),
		framework.WithVolumes(map[string]v1.VolumeSource{"local": framework.ClaimVolume("local", false), "path": framework.ClaimVolume("path", false), "scratch": {EmptyDir: &v1.EmptyDirVolumeSource{}}}),
		func(p *v1.Pod) {
			p.Spec.InitContainers[0].VolumeMounts = p.Spec.Containers[0].VolumeMounts
			p.Spec.Containers[0].Resources.Limits = v1.ResourceList{v1.ResourceCPU: resource.MustParse("50m")}
		})))
	namespace := `namespace="` + f.Namespace + `"`
	awaitPositive(f, "/metrics",
		[]string{"kubelet_volume_stats_capacity_bytes", namespace, `persistentvolumeclaim="local"`},
		[]string{"kubelet_volume_stats_used_bytes", namespace, `persistentvolumeclaim="path"`})
	awaitPositive(f, "/metrics/cadvisor",
		[]string{"container_cpu_cfs_throttled_periods_total", namespace, `container="main"`},
		[]string{"container_cpu_cfs_throttled_seconds_total", namespace, `container="main"`},
		[]string{"container_threads", namespace, `container="main"`},
		[]string{"container_network_receive_packets_total", namespace, `container=""`, "pause", `name="` + f.Sandboxes(pod)[0].GetId() + `"`})
	poll.Eventually(t, framework.Timeout, "the pod's storage is in the summary", func() error {
		body, err := framework.GetViaNodeProxy(f, "/stats/summary")
		framework.Must(t, err)
		var summary stats.Summary
		framework.Must(t, json.Unmarshal([]byte(body), &summary))
		for _, p := range summary.Pods {
			filled := func(v stats.VolumeStats) bool { return v.Name == "scratch" && *v.UsedBytes >= 1<<20 }
			if p.PodRef.UID == string(pod.UID) && len(p.VolumeStats) == 3 && slices.ContainsFunc(p.VolumeStats, filled) &&
				*p.EphemeralStorage.UsedBytes >= 1<<20 && p.Containers[0].Logs != nil && summary.Node.Network != nil {
				return nil
			}
		}
		return fmt.Errorf("the summary is %s", body)
	})
}

func TestMemoryAndProcessDetailsAreReported(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	limit := resource.MustParse("64Mi")
	pod := f.AwaitPodReady(f.CreatePod(f.NewPod("limited", "exec sleep 1d", f.BindToNode, func(p *v1.Pod) {
		p.Spec.Containers[0].Resources.Limits = v1.ResourceList{v1.ResourceMemory: limit}
	})))
	namespace := `namespace="` + f.Namespace + `"`
	t.Run("cAdvisor's series have them", func(t *testing.T) {
		awaitPositive(f.Subtest(t), "/metrics/cadvisor",
			[]string{"container_memory_max_usage_bytes", namespace},
			[]string{"container_memory_failures_total", namespace, `failure_type="pgfault"`, `scope="container"`},
			[]string{"container_processes", namespace})
	})
	poll.Eventually(t, framework.Timeout, "the summary has the pod's available memory", func() error {
		body, err := framework.GetViaNodeProxy(f, "/stats/summary")
		framework.Must(t, err)
		var summary stats.Summary
		framework.Must(t, json.Unmarshal([]byte(body), &summary))
		for _, p := range summary.Pods {
			available := p.Memory.AvailableBytes
			if p.PodRef.UID == string(pod.UID) && available != nil && *available+*p.Memory.WorkingSetBytes == uint64(limit.Value()) {
				return nil
			}
		}
		return fmt.Errorf("the summary is %s", body)
	})
}

func TestShortLivedContainersHaveLogLinks(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	var pods []*v1.Pod
	for i := range 5 {
		pods = append(pods, f.CreatePod(f.NewPod(fmt.Sprint("brief-", i), "echo hello", framework.WithRestartPolicy(v1.RestartPolicyNever))))
	}
	for _, pod := range pods {
		pod = f.AwaitPhase(pod, v1.PodSucceeded)
		id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
		log, err := os.ReadFile(filepath.Join(filepath.Dir(f.LogsDir()), "containers", fmt.Sprintf("%s_%s_main-%s.log", pod.Name, pod.Namespace, id)))
		if err != nil || !strings.Contains(string(log), "hello") {
			t.Errorf("the log of %s: %q, %v", pod.Name, log, err)
		}
	}
}
