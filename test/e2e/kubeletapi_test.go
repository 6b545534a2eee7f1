// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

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

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// getViaNodeProxy requests a path of the node's kubelet API through the API server.
func getViaNodeProxy(k *tester, path string) (string, error) {
	body, err := k.client().CoreV1().RESTClient().Get().RequestURI("/api/v1/nodes/" + k.name + "/proxy" + path).DoRaw(k.Context())
	return string(body), err
}

// awaitPositive waits until the metrics at path have a positive series for each list of substrings.
func awaitPositive(k *tester, path string, series ...[]string) {
	k.Helper()
	eventually(k.T, usual, "metrics at "+path, func() error {
		body, err := getViaNodeProxy(k, path)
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
func allowStatusz(k *tester) {
	k.Helper()
	const apiServer = "kube-apiserver-kubelet-client"
	meta := metav1.ObjectMeta{Name: k.namespace + "-statusz"}
	_, err := k.client().RbacV1().ClusterRoles().Create(k.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
		{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{"nodes/statusz"}},
	}}, metav1.CreateOptions{})
	must(k.T, err)
	_, err = k.client().RbacV1().ClusterRoleBindings().Create(k.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: meta.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: apiServer}},
	}, metav1.CreateOptions{})
	must(k.T, err)
	eventually(k.T, usual, "the binding is in effect", func() error { // the node would cache a denial
		_, err := k.tryKubectl(nil, "auth", "can-i", "get", "nodes", "--subresource=statusz", "--as="+apiServer)
		return err
	})
}

func TestKubeletAPIDescribesTheNodeProcess(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	allowStatusz(k)
	body, err := getViaNodeProxy(k, "/configz")
	must(t, err)
	var configz struct {
		Config kubeletconfig.KubeletConfiguration `json:"kubeletconfig"`
	}
	must(t, json.Unmarshal([]byte(body), &configz))
	if c := configz.Config; c.Kind != "KubeletConfiguration" || c.MaxPods == 0 || c.Port == 0 || c.CgroupDriver == "" || *c.EnableSystemLogHandler {
		t.Errorf("/configz: %s", body)
	}
	for path, want := range map[string]string{
		"/statusz": "kubelet statusz", "/flagz": k.name, "/debug/pprof/goroutine?debug=1": "goroutine profile",
	} {
		if body, err := getViaNodeProxy(k, path); err != nil || !strings.Contains(body, want) {
			t.Errorf("%s: got %.300q, %v; want %q", path, body, err, want)
		}
	}
	if body, err := getViaNodeProxy(k, "/logs/"); err == nil || !strings.Contains(body, "logs endpoint is disabled.") {
		t.Errorf("/logs/ by default: %.300q, %v", body, err)
	}
	for _, path := range []string{"/configz", "/flagz", "/statusz", "/logs/", "/debug/pprof/"} {
		if status := kubeletAPI(k, path); status != 401 {
			t.Errorf("%s without credentials: status %d", path, status)
		}
	}
	awaitPositive(k, "/metrics", []string{"rest_client_requests_total", `code="200"`}, []string{"rest_client_request_duration_seconds_count"})
}

func TestStorageThrottlingAndTrafficAreReported(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	createPVAndPVC(k, "local", v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{Path: k.dir}}, v1.PersistentVolumeFilesystem)
	createPVAndPVC(k, "path", v1.PersistentVolumeSource{HostPath: &v1.HostPathVolumeSource{Path: k.dir}}, v1.PersistentVolumeFilesystem)
	pod := k.awaitPodReady(k.create(k.pod("measured", `i=0; while [ $i -lt 30000 ]; do i=$((i+1)); done; exec sleep 1d`, k.here,
		initContainer("fill", `head -c 1048576 /dev/zero > /scratch/file`),
		volumes(map[string]v1.VolumeSource{"local": claim("local", false), "path": claim("path", false), "scratch": {EmptyDir: &v1.EmptyDirVolumeSource{}}}),
		func(p *v1.Pod) {
			p.Spec.InitContainers[0].VolumeMounts = p.Spec.Containers[0].VolumeMounts
			p.Spec.Containers[0].Resources.Limits = v1.ResourceList{v1.ResourceCPU: resource.MustParse("50m")}
		})))
	namespace := `namespace="` + k.namespace + `"`
	awaitPositive(k, "/metrics",
		[]string{"kubelet_volume_stats_capacity_bytes", namespace, `persistentvolumeclaim="local"`},
		[]string{"kubelet_volume_stats_used_bytes", namespace, `persistentvolumeclaim="path"`})
	awaitPositive(k, "/metrics/cadvisor",
		[]string{"container_cpu_cfs_throttled_periods_total", namespace, `container="main"`},
		[]string{"container_cpu_cfs_throttled_seconds_total", namespace, `container="main"`},
		[]string{"container_threads", namespace, `container="main"`},
		[]string{"container_network_receive_packets_total", namespace, `container=""`, "pause", `name="` + k.sandboxes(pod)[0].GetId() + `"`})
	eventually(t, usual, "the pod's storage is in the summary", func() error {
		body, err := getViaNodeProxy(k, "/stats/summary")
		must(t, err)
		var summary stats.Summary
		must(t, json.Unmarshal([]byte(body), &summary))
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

func TestShortLivedContainersHaveLogLinks(t *testing.T) {
	t.Parallel()
	k := on(t, require(t).calm)
	var pods []*v1.Pod
	for i := range 5 {
		pods = append(pods, k.create(k.pod(fmt.Sprint("brief-", i), "echo hello", restart(v1.RestartPolicyNever))))
	}
	for _, pod := range pods {
		pod = k.awaitPhase(pod, v1.PodSucceeded)
		id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
		log, err := os.ReadFile(filepath.Join(filepath.Dir(k.logsDir()), "containers", fmt.Sprintf("%s_%s_main-%s.log", pod.Name, pod.Namespace, id)))
		if err != nil || !strings.Contains(string(log), "hello") {
			t.Errorf("the log of %s: %q, %v", pod.Name, log, err)
		}
	}
}

func TestNodeLogsAreSubjectToTheHostPolicy(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	for allowed, want := range map[bool]string{true: "a line of the host", false: "set allow.nodeLogs"} {
		t.Run(strconv.FormatBool(allowed), func(t *testing.T) {
			t.Parallel()
			policy := filepath.Join(t.TempDir(), "policy.yaml")
			must(t, os.WriteFile(policy, fmt.Appendf(nil, "apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {nodeLogs: %t}\n", allowed), 0o600))
			s := require(t).newSite(fmt.Sprint("syslog-", allowed))
			s.hostArgs, s.nodeArgs = []string{"--policy", policy}, []string{"--enable-system-log-handler"}
			// The host process gets its own /var/log.
			s.hostWrapper = []string{"unshare", "--mount", "sh", "-ec", `mount -t tmpfs tmpfs /var/log; echo a line of the host > /var/log/syslog; exec "$@"`, "sh"}
			s.startFor(t)
			k := on(t, s)
			if body, err := getViaNodeProxy(k, "/logs/syslog"); (err == nil) != allowed || !strings.Contains(body, want) {
				t.Errorf("got %q, %v; want %q", body, err, want)
			}
			if body, err := getViaNodeProxy(k, "/logs/"); allowed && !strings.Contains(body, `href="`) {
				t.Errorf("the listing is %q, %v", body, err)
			}
		})
	}
}
