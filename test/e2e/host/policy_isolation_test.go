// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// hostService is an HTTP server on the loopback interface of a test host.
type hostService struct {
	port        intstr.IntOrString
	connections atomic.Int32
}

// serveOnHostLoopback starts a hostService in the host's network namespace.
func serveOnHostLoopback(f *framework.Fixture) *hostService {
	pid, err := f.Host.NamespacePID()
	framework.Must(f.T, err)
	namespace, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	framework.Must(f.T, err)
	defer namespace.Close()
	runtime.LockOSThread()
	original, err := os.Open("/proc/thread-self/ns/net")
	framework.Must(f.T, err)
	defer original.Close()
	framework.Must(f.T, unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	// The thread must survive: its exit would send the parent-death signal to the testbed processes that it started.
	framework.Must(f.T, unix.Setns(int(original.Fd()), unix.CLONE_NEWNET))
	runtime.UnlockOSThread()
	framework.Must(f.T, err)
	service := &hostService{port: intstr.FromInt32(int32(listener.Addr().(*net.TCPAddr).Port))}
	server := &http.Server{
		Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}),
		ConnState: func(_ net.Conn, state http.ConnState) {
			if state == http.StateNew {
				service.connections.Add(1)
			}
		},
	}
	go func() { _ = server.Serve(listener) }()
	f.Cleanup(func() { _ = server.Close() })
	return service
}

// TestHostPolicyIsolatesTheHost starts a pod on an unrestricted host, then restarts the host with a policy that denies that pod.
func TestHostPolicyIsolatesTheHost(t *testing.T) {
	t.Parallel()
	f := framework.NewFixture(t, framework.SharedEnvironment(t).StartNode(t))
	const sleep, toHost = "exec sleep 1d", "which is not an address of the pod (allow.hostNamespaces: [network])"
	main := func(edit func(*v1.Container)) func(*v1.Pod) { return func(p *v1.Pod) { edit(&p.Spec.Containers[0]) } }
	probe := func(handler v1.ProbeHandler) *v1.Probe {
		return &v1.Probe{ProbeHandler: handler, PeriodSeconds: 1, TimeoutSeconds: 10, FailureThreshold: 1}
	}
	hostPort := func(port int32) func(*v1.Pod) {
		return main(func(c *v1.Container) { c.Ports = []v1.ContainerPort{{ContainerPort: 8080, HostPort: port}} })
	}

	before := serveOnHostLoopback(f)
	running := f.AwaitPodReady(f.CreatePod(f.NewPod("running", sleep, framework.WithGracePeriod(5), hostPort(2222), main(func(c *v1.Container) {
		get := &v1.HTTPGetAction{Host: "127.0.0.1", Port: before.port}
		c.LivenessProbe, c.ReadinessProbe = probe(v1.ProbeHandler{HTTPGet: get}), probe(v1.ProbeHandler{HTTPGet: get})
		c.Lifecycle = &v1.Lifecycle{PostStart: &v1.LifecycleHandler{HTTPGet: get}, PreStop: &v1.LifecycleHandler{HTTPGet: get}}
	}))))
	// This pod has no probes, whose warnings would use up its budget of 25 events on a slow machine.
	hooked := f.AwaitPodReady(f.CreatePod(f.NewPod("hooked", sleep, framework.WithGracePeriod(5), main(func(c *v1.Container) {
		c.Lifecycle = running.Spec.Containers[0].Lifecycle
	}))))
	if before.connections.Load() == 0 {
		t.Fatal("a probe does not reach the host's loopback interface without a policy")
	}

	shared, rules := t.TempDir(), filepath.Join(t.TempDir(), "policy.yaml")
	framework.Must(t, os.WriteFile(filepath.Join(shared, "file"), []byte("shared\n"), 0o644))
	framework.Must(t, os.WriteFile(rules, fmt.Appendf(nil, `
apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow: {hostPaths: [{path: %q}, {path: %q, readOnly: true}], hostPorts: [8000-8100]}
`, f.MarkDir, shared), 0o600))
	f.HostArgs = []string{"--policy", rules}
	f.SwitchHostBinary(t, f.HostBinary)
	f.AwaitEvent(running, "Unhealthy", "Liveness probe errored and resulted in unknown state: host policy does not allow a probe")

	service := serveOnHostLoopback(f)
	subPath := func(path string, readOnly bool) func(*v1.Pod) {
		return func(p *v1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, v1.Volume{Name: "shared", HostPath: &v1.HostPathVolumeSource{Path: shared}})
			c := &p.Spec.Containers[0]
			c.VolumeMounts = append(c.VolumeMounts, v1.VolumeMount{Name: "shared", MountPath: "/shared", SubPath: path, ReadOnly: readOnly})
		}
	}
	allowed := f.CreatePod(f.NewPod("allowed", fmt.Sprintf(`grep shared /shared && ! echo x >> /shared || exit 1
mkdir -p /www/cgi-bin; cd /www/cgi-bin
printf '#!/bin/sh\nprintf "HTTP/1.0 302 Found\\r\\nLocation: http://127.0.0.1:%s/\\r\\n\\r\\n"' > away
printf '#!/bin/sh\ntouch /marks/hook; echo' > hook
chmod +x *; exec httpd -f -p 8080 -h /www`, &service.port), hostPort(8080), subPath("file", true), main(func(c *v1.Container) {
		c.ReadinessProbe = probe(v1.ProbeHandler{HTTPGet: &v1.HTTPGetAction{Port: intstr.FromInt32(8080), Path: "/cgi-bin/away"}})
		c.Lifecycle = &v1.Lifecycle{PreStop: &v1.LifecycleHandler{HTTPGet: &v1.HTTPGetAction{Port: intstr.FromInt32(8080), Path: "/cgi-bin/hook"}}}
	}), framework.WithGracePeriod(2)))
	denied := []struct {
		pod          *v1.Pod
		reason, text string
	}{
		{f.CreatePod(f.NewPod("port", sleep, hostPort(22))), "FailedCreatePodSandBox", "host port 22 (allow.hostPorts)"},
		{f.CreatePod(f.NewPod("selinux", sleep, main(func(c *v1.Container) {
			c.SecurityContext = &v1.SecurityContext{SELinuxOptions: &v1.SELinuxOptions{Type: "spc_t"}}
		}))), "Failed", "SELinux type spc_t (allow.seLinuxTypes)"},
		{f.CreatePod(f.NewPod("write", sleep, subPath("file", false))), "Failed", "for writing (allow.hostPaths)"},
		{f.CreatePod(f.NewPod("missing", sleep, subPath("missing", true))), "Failed", `missing subPath "missing"`},
		{f.CreatePod(f.NewPod("name", sleep, main(func(c *v1.Container) {
			c.ReadinessProbe = probe(v1.ProbeHandler{TCPSocket: &v1.TCPSocketAction{Host: "localhost", Port: service.port}})
		}))), "Unhealthy", toHost},
		{f.CreatePod(f.NewPod("hook", sleep, framework.WithRestartPolicy(v1.RestartPolicyNever), main(func(c *v1.Container) {
			c.Lifecycle = &v1.Lifecycle{PostStart: &v1.LifecycleHandler{HTTPGet: &v1.HTTPGetAction{Host: "127.0.0.1", Port: service.port}}}
		}))), "FailedPostStartHook", toHost},
	}
	for _, tt := range denied {
		f.AwaitEvent(tt.pod, tt.reason, tt.text)
	}
	f.AwaitPodReady(allowed)
	f.AwaitEvent(allowed, "ProbeWarning", "Probe terminated redirects")
	if _, err := os.Stat(filepath.Join(shared, "missing")); err == nil {
		t.Error("the host created a subPath in a read-only path")
	}

	now, err := f.GetPod(running)
	framework.Must(t, err)
	if status := now.Status.ContainerStatuses[0]; !status.Ready || status.ContainerID != running.Status.ContainerStatuses[0].ContainerID {
		t.Errorf("the policy disturbed a running pod: %+v", status)
	}
	connections := before.connections.Load()
	f.DeletePod(running)
	f.DeletePod(hooked)
	f.DeletePod(allowed)
	f.AwaitEvent(hooked, "FailedPreStopHook", toHost)
	f.AwaitMark("hook")
	f.AwaitPodGone(allowed, framework.Timeout)
	if n := service.connections.Load() + before.connections.Load() - connections; n > 0 {
		t.Errorf("%d connections reached the host's loopback interface", n)
	}
}
