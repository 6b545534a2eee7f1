// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	transferSize = 1 << 30

	bulkFlows, stalledFlows, idleFlows = 100, 1000, 5000
	// loadTime exceeds the controller manager's grace period of 50 s, after which it marks a silent node as not ready.
	loadTime = time.Minute
)

// TestPodNetworkWithHelm installs the chart for a bare, isolated host over each link. The node pod runs on a kubelet node under the
// restricted Pod Security Standard. The test is not parallel, because its load takes all CPUs.
func TestPodNetworkWithHelm(t *testing.T) {
	testbed.Long(t)
	worker := startNetwork(t, testbed.Options{})
	must(t, worker.env.importImage(t, worker.site))
	for _, link := range []string{"tls", "ssh", "reverse"} {
		t.Run(link, func(t *testing.T) {
			k := isolatedSite(t, worker, "edge-"+link, func(s *site) {
				s.bare, s.bootstrap = true, false
				must(t, s.reachBy(link))
			})
			r := newRelease(t, worker.site, k.site)
			if k.reverse {
				r.balance(k.site)
			}
			r.helm("install", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
			client := k.awaitPodReady(k.create(backendPod(k, "client-"+link)))
			awaitProbe(k, client, "name tcp single:80 1", "remote-0")
			requireAPIAccess(k, client)
			for _, direction := range []string{"upload", "download"} {
				begin := time.Now()
				sum := requireProbe(k, client, fmt.Sprint(direction, " single:80 ", transferSize))
				t.Logf("%s: %s in %.1f s", direction, sum, time.Since(begin).Seconds())
			}
			t.Run("load", func(t *testing.T) { testLoad(k.part(t), worker.part(t), r.Namespace, client) })

			t.Run("off", func(t *testing.T) {
				k, r := k.part(t), r.part(t)
				r.helm("upgrade", append(r.Args(), "--set", "cluster.network=off", "--wait", "--timeout", helmTimeout)...)
				control := k.awaitPodReady(k.create(backendPod(k, "control-"+link)))
				awaitInternet(k, control, "www")
				requireProbeFails(k, control, "name tcp single:80 1", "no such host")
				requireProbeFails(k, control, "pods "+k.namespace, k.env.cluster.ServiceCIDR().Addr().Next().String())
				for _, pod := range []*v1.Pod{control, client} {
					requireProbeFails(k, pod, "connect "+endpoint(clusterIP(k, "single"), servicePort), "timeout")
				}
			})
		})
	}
}

// testLoad holds bulk, stalled and idle flows, and checks that the node stays Ready and that its pod stays within its memory limit.
func testLoad(k *tester, worker *tester, releaseNamespace string, client *v1.Pod) {
	pods, err := k.client().CoreV1().Pods(releaseNamespace).List(k.Context(), metav1.ListOptions{LabelSelector: processes})
	must(k.T, err)
	if len(pods.Items) != 1 {
		k.Fatalf("the release has %d node pods", len(pods.Items))
	}
	nodePod := &pods.Items[0]
	worker.namespace = releaseNamespace
	held := worker.hold(nodePod)
	peak := watchMemory(k.T, containerPID(worker, nodePod))
	ready, err := k.readyCondition(k.Context())
	must(k.T, err)

	// The load has its own backend, because the server never closes the flows that it stalls.
	name := "load-" + k.name
	backend := worker.part(k.T)
	backend.namespace = k.namespace
	defer backend.remove(backend.create(backendPod(backend, name+"-backend", behind(name))))
	createService(k, name, name)
	awaitProbe(k, client, "connect "+name+":80", "")
	begin := time.Now()
	load := k.create(k.pod(name+"-client", fmt.Sprintf("exec %[1]s load %[2]s:80 %[3]d %[4]d %[5]d >/marks/%[2]s 2>&1", netprobe, name, bulkFlows, stalledFlows, idleFlows),
		everywhere, restart(v1.RestartPolicyNever)))
	k.awaitLines(name, 1)
	k.Logf("the flows were open and busy after %.1f s", time.Since(begin).Seconds())
	for begin := time.Now(); time.Since(begin) < loadTime && k.read(name) == "loaded\n"; {
		// The node still serves other flows and runs pods.
		awaitProbe(k, client, "name tcp single:80 1", "remote-0")
		pod := k.awaitPodReady(k.create(backendPod(k, name+"-bystander")))
		k.remove(pod)
		k.awaitGone(pod, usual)
	}
	if len(k.running(k.T, load.UID)) > 0 {
		// The signal stops the load, and with it possibly this command.
		_, _ = k.host.Crictl(k.Context(), "exec", k.running(k.T, load.UID)["main"], "kill", "1")
	}
	load = k.await(load, usual, "has terminated", func(p *v1.Pod) error {
		if p.Status.Phase == v1.PodRunning {
			return errNotYet
		}
		return nil
	})
	if out := k.read(name); load.Status.Phase != v1.PodSucceeded || out != "loaded\n" {
		k.Errorf("the load pod is %s: %s", load.Status.Phase, out)
	}

	if now, err := k.readyCondition(k.Context()); err != nil || now.Status != v1.ConditionTrue || !now.LastTransitionTime.Equal(&ready.LastTransitionTime) {
		k.Errorf("the node's Ready condition changed from %+v to %+v, %v", ready, now, err)
	}
	worker.requireUnchanged(held)
	total, detail := peak()
	limit := nodePod.Spec.Containers[0].Resources.Limits.Memory()
	k.Logf("peak memory of the node pod: %d MiB (%s); limit: %s", total>>20, detail, limit)
	if total >= limit.Value() {
		k.Error("the node pod reached its memory limit")
	}
}

// watchMemory returns a function that reports the peak memory of a process's cgroup, including its socket buffers.
func watchMemory(t *testing.T, pid string) func() (total int64, detail string) {
	t.Helper()
	groups, err := os.ReadFile(filepath.Join("/proc", pid, "cgroup"))
	must(t, err)
	read := func(file string) int64 {
		text, err := os.ReadFile(file)
		must(t, err)
		n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		must(t, err)
		return n
	}
	_, path, v1Memory := strings.Cut(string(groups), ":memory:")
	if !v1Memory {
		dir := filepath.Join("/sys/fs/cgroup", strings.TrimSpace(strings.TrimPrefix(string(groups), "0::")))
		return func() (int64, string) { return read(filepath.Join(dir, "memory.peak")), "cgroup v2" }
	}
	path, _, _ = strings.Cut(path, "\n")
	dir := filepath.Join("/sys/fs/cgroup/memory", path)
	// cgroup v1 counts socket buffers separately, and only once they have a limit.
	must(t, os.WriteFile(filepath.Join(dir, "memory.kmem.tcp.limit_in_bytes"), []byte("1T"), 0))
	return func() (int64, string) {
		memory, sockets := read(filepath.Join(dir, "memory.max_usage_in_bytes")), read(filepath.Join(dir, "memory.kmem.tcp.max_usage_in_bytes"))
		return memory + sockets, fmt.Sprintf("%d MiB of it in socket buffers", sockets>>20)
	}
}

// containerPID returns the process ID of a pod's first container.
func containerPID(k *tester, pod *v1.Pod) string {
	k.Helper()
	pid, err := k.host.Crictl(k.Context(), "inspect", "-o", "go-template", "--template", "{{.info.pid}}", k.running(k.T, pod.UID)[pod.Spec.Containers[0].Name])
	must(k.T, err)
	return strings.TrimSpace(pid)
}
