// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/virtual-kubelet/virtual-kubelet/node/nodeutil"
	"google.golang.org/grpc/grpclog"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider"
	"github.com/tombolo-dev/tombolo/provider/embedded"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// nodeutil's imports send gRPC's warnings to klog, which would print every connection attempt of every test.
func init() { grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, os.Stderr)) }

// embeddedSite starts a host without a node. It returns the site and a free address for the kubelet API.
func (e *environment) embeddedSite(t *testing.T, name string) (*site, string) {
	t.Helper()
	s := e.newSite(name)
	s.closeAfter(t)
	must(t, s.startMachine(t.Context()))
	port, err := e.cluster.FreePort()
	must(t, err)
	return s, net.JoinHostPort(e.cluster.Address().String(), strconv.Itoa(port))
}

func nodeFiles(s *site) link.Files {
	return link.Files{CAFile: s.linkFile("ca.crt"), CertFile: s.linkFile("node-" + s.name + ".crt"), KeyFile: s.linkFile("node-" + s.name + ".key")}
}

// exampleSite starts a site whose node process is examples/virtual-kubelet, with the node's own credentials.
func (e *environment) exampleSite(t *testing.T, name string) *site {
	t.Helper()
	s, listen := e.embeddedSite(t, name)
	s.nodeBinary = filepath.Join(t.TempDir(), "virtual-kubelet")
	build := e.cluster.Command(t.Context(), "go", "build", "-trimpath", "-o", s.nodeBinary, "../../examples/virtual-kubelet")
	build.Env = append(build.Env, "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the example: %v\n%s", err, out)
	}
	identity, err := s.identityFlags(t.Context(), e.cluster.Address())
	must(t, err)
	files := nodeFiles(s)
	s.nodeCommand = append(identity, "--name", name, "--listen", listen, "--host", s.target(),
		"--host-ca-file", files.CAFile, "--host-cert-file", files.CertFile, "--host-key-file", files.KeyFile)
	must(t, s.startNode())
	must(t, s.awaitReady(t.Context()))
	return s
}

// TestEmbeddedProvider runs the example, in which virtual-kubelet's PodController, NodeController and routes drive the provider.
func TestEmbeddedProvider(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	k := on(t, require(t).exampleSite(t, "embedded"))
	pod := k.create(k.pod("web", `echo one; echo "ip $POD_IP"; mkdir /www; printf hello > /www/echo; exec httpd -f -p 8080 -h /www`, func(p *v1.Pod) {
		p.Spec.Containers[0].Env = []v1.EnvVar{{Name: "POD_IP", ValueFrom: &v1.EnvVarSource{FieldRef: &v1.ObjectFieldSelector{FieldPath: "status.podIP"}}}}
	}))
	pod = k.awaitPodReady(pod)
	k.awaitEvent(pod, "ProviderCreateSuccess", "") // only the PodController records this event
	t.Run("running", func(t *testing.T) {
		for name, check := range map[string]func(*tester, *v1.Pod){
			"node": embeddedNode, "logs": embeddedLogs, "exec": embeddedExec,
			"terminal": embeddedTerminal, "attach": embeddedAttach, "port-forward": embeddedForward,
			"stats": embeddedStats, "preStop": embeddedPreStop, "replacement": embeddedReplacement,
			"readiness gate": embeddedGate,
		} {
			t.Run(name, func(t *testing.T) { check(k.part(t), pod) })
		}
	})
	t.Run("restart", func(t *testing.T) { embeddedRestart(k.part(t), pod) })
	must(t, k.nodeProc.Stop(t.Context()))
	if err := k.nodeProc.Err(); err != nil {
		t.Errorf("the example exited with %v after SIGTERM:\n%s", err, k.nodeProc.LogTail(10))
	}
}

func nodeObject(k *tester) *v1.Node {
	k.Helper()
	node, err := k.client().CoreV1().Nodes().Get(k.Context(), k.name, metav1.GetOptions{})
	must(k.T, err)
	return node
}

func embeddedNode(k *tester, _ *v1.Pod) {
	node := nodeObject(k)
	if node.Labels["type"] != "virtual-kubelet" || node.Labels[v1.LabelOSStable] != "linux" {
		k.Errorf("labels %v, want nodeutil's and the host's", node.Labels)
	}
	if s := node.Status; s.Capacity.Memory().IsZero() || s.Capacity.Pods().Value() != 110 || !strings.HasPrefix(s.NodeInfo.ContainerRuntimeVersion, "containerd://") {
		k.Errorf("capacity %v and node info %+v, want the host's", s.Capacity, s.NodeInfo)
	}
}

func embeddedLogs(k *tester, pod *v1.Pod) {
	k.awaitOutput("one\nip "+pod.Status.PodIP+"\n", pod.Name)
	k.awaitOutput("ip "+pod.Status.PodIP+"\n", pod.Name, "--tail=1")
	k.awaitOutput("on", pod.Name, "--limit-bytes=2", "--since=1h")
	if _, err := k.tryKubectl(nil, "logs", pod.Name, "--previous"); err == nil || !strings.Contains(err.Error(), "previous terminated container") {
		k.Errorf("logs --previous of a container that never restarted: %v", err)
	}
}

func embeddedExec(k *tester, pod *v1.Pod) {
	input := strings.Repeat("0123456789abcde\n", 1<<16)
	var stdout, stderr bytes.Buffer
	ctx, cancel := context.WithTimeout(k.Context(), usual)
	defer cancel()
	cmd := k.kubectlCommand(ctx, "exec", "-i", pod.Name, "--", "sh", "-c", "cat; echo to stderr >&2; exit 3")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &stdout, &stderr
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 3 {
		k.Errorf("exec ended with %v, want exit code 3", err)
	}
	if stdout.String() != input || !strings.HasPrefix(stderr.String(), "to stderr\n") {
		k.Errorf("%d of %d bytes on stdout, stderr %q", stdout.Len(), len(input), stderr.String())
	}
	if _, err := k.tryKubectl(nil, "exec", pod.Name, "--", "no-such-program"); err == nil || !strings.Contains(err.Error(), "not found") {
		k.Errorf("exec of a missing program: %v", err)
	}
}

func embeddedTerminal(k *tester, pod *v1.Pod) {
	request := k.client().CoreV1().RESTClient().Post().Namespace(k.namespace).Resource("pods").Name(pod.Name).SubResource("exec").
		VersionedParams(&v1.PodExecOptions{
			Stdin: true, Stdout: true, TTY: true,
			Command: []string{"sh", "-c", `for size in "25 81" "44 133"; do until [ "$(stty size)" = "$size" ]; do sleep 0.1; done; echo "is $size"; done`},
		}, scheme.ParameterCodec)
	executor, err := remotecommand.NewSPDYExecutor(k.env.cluster.RESTConfig(), "POST", request.URL())
	must(k.T, err)
	in, typed := io.Pipe()
	defer typed.Close()
	out, size, ended := &outputWatcher{lines: make(chan string, 100)}, make(sizes, 1), make(chan error, 1)
	defer close(size)
	go func() {
		ended <- executor.StreamWithContext(k.Context(), remotecommand.StreamOptions{Stdin: in, Stdout: out, Tty: true, TerminalSizeQueue: size})
	}()
	size <- remotecommand.TerminalSize{Width: 81, Height: 25}
	out.await(k.T, "is 25 81")
	size <- remotecommand.TerminalSize{Width: 133, Height: 44}
	out.await(k.T, "is 44 133")
	must(k.T, <-ended)
}

func embeddedAttach(k *tester, _ *v1.Pod) {
	pod := k.awaitPodReady(k.create(k.pod("listener", `echo "got $(cat)"`, restart(v1.RestartPolicyNever), func(p *v1.Pod) {
		p.Spec.Containers[0].Stdin, p.Spec.Containers[0].StdinOnce = true, true
	})))
	out, err := k.tryKubectl(strings.NewReader("input"), "attach", "-i", pod.Name)
	if err != nil || !strings.Contains(out, "got input\n") {
		k.Errorf("attach printed %q, %v", out, err)
	}
	k.awaitPhase(pod, v1.PodSucceeded)
}

func embeddedForward(k *tester, pod *v1.Pod) {
	address := portForward(k.Context(), k, pod.Name)
	for range 3 {
		must(k.T, fetch(k.Context(), address, "hello"))
	}
}

func embeddedStats(k *tester, pod *v1.Pod) {
	proxy := "/api/v1/nodes/" + k.name + "/proxy"
	var summary stats.Summary
	must(k.T, json.Unmarshal([]byte(k.kubectl("get", "--raw", proxy+"/stats/summary")), &summary))
	if summary.Node.NodeName != k.name || !slices.ContainsFunc(summary.Pods, func(p stats.PodStats) bool {
		return p.PodRef.UID == string(pod.UID) && len(p.Containers) == 1 && *p.Containers[0].Memory.WorkingSetBytes > 0
	}) {
		k.Errorf("the summary lacks the node or the pod's memory: %+v", summary)
	}
	metrics := k.kubectl("get", "--raw", proxy+"/metrics/resource")
	for _, want := range []string{
		"\nnode_memory_working_set_bytes ", "\nresource_scrape_error 0\n",
		fmt.Sprintf("\ncontainer_cpu_usage_seconds_total{container=\"main\",namespace=%q,pod=%q} ", k.namespace, pod.Name),
	} {
		if !strings.Contains(metrics, want) {
			k.Errorf("no %q in the resource metrics:\n%s", want, metrics)
		}
	}
}

// embeddedPreStop uses a grace period that is longer than the test's timeout, so the PodController's timer cannot delete the pod.
func embeddedPreStop(k *tester, _ *v1.Pod) {
	pod := k.awaitPodReady(k.create(k.pod("graceful", `trap "echo term >> /marks/order; exit 0" TERM; touch /marks/trapped; sleep 1d & wait`,
		grace(3600), preStop("sleep 0.5; echo preStop >> /marks/order"))))
	k.awaitMark("trapped")
	k.remove(pod)
	k.awaitGone(pod, usual)
	if order, err := os.ReadFile(k.mark("order")); string(order) != "preStop\nterm\n" {
		k.Errorf("the container saw %q (%v), want preStop and then SIGTERM", order, err)
	}
	if left := k.running(k.T, pod.UID); len(left) > 0 {
		k.Errorf("the pod was deleted while %v ran", left)
	}
}

func awaitStopped(k *tester, uid types.UID) {
	k.Helper()
	eventually(k.T, usual, "the containers of pod "+string(uid)+" have stopped", func() error {
		if left := k.running(k.T, uid); len(left) > 0 {
			return fmt.Errorf("%v run", left)
		}
		return nil
	})
}

func embeddedReplacement(k *tester, _ *v1.Pod) {
	spec := k.pod("twin", "exec sleep 1d", func(p *v1.Pod) { p.Spec.NodeName = k.name })
	first := k.awaitPodReady(k.create(spec))
	k.forceRemove(first)
	k.awaitPodReady(k.create(spec))
	awaitStopped(k, first.UID)
}

// embeddedGate covers a status-only change, which the PodController does not pass to a provider.
func embeddedGate(k *tester, _ *v1.Pod) {
	pod := k.awaitPhase(k.create(k.pod("gated", "exec sleep 1d", func(p *v1.Pod) {
		p.Spec.ReadinessGates = []v1.PodReadinessGate{{ConditionType: "example.com/gate"}}
	})), v1.PodRunning)
	// The patch is repeated, because a concurrent write of the PodController replaces the whole status.
	k.await(pod, usual, "is Ready", func(p *v1.Pod) error {
		_, err := k.client().CoreV1().Pods(k.namespace).Patch(k.Context(), pod.Name, types.StrategicMergePatchType,
			[]byte(`{"status":{"conditions":[{"type":"example.com/gate","status":"True"}]}}`), metav1.PatchOptions{}, "status")
		return errors.Join(err, ready(p))
	})
}

func embeddedRestart(k *tester, pod *v1.Pod) {
	orphan := k.awaitPodReady(k.create(k.pod("orphan", "exec sleep 1d")))
	before, created := k.running(k.T, pod.UID), nodeObject(k).UID
	k.killNode(k.T)
	k.forceRemove(orphan)
	k.restartNode(k.T)
	awaitStopped(k, orphan.UID)
	k.awaitPodReady(k.create(k.pod("later", "exec sleep 1d")))
	k.awaitOutput("got input\n", "listener") // the PodController does not pass a finished pod again
	if after := k.running(k.T, pod.UID); len(after) != 1 || after["main"] != before["main"] {
		k.Errorf("containers %v ran before the restart, and %v after it", before, after)
	}
	if got := k.awaitPodReady(pod).Status.ContainerStatuses[0]; got.RestartCount != 0 || nodeObject(k).UID != created {
		k.Errorf("the restart recreated the Node or the container: %+v", got)
	}
}

// startEmbedded runs a node in the test's process with the administrator's credentials, until stop is called.
func startEmbedded(k *tester, o provider.Options, configure bool, opts ...nodeutil.NodeOpt) (stop func()) {
	k.Helper()
	ctx, cancel := context.WithCancel(k.Context())
	o.Kubernetes, o.Host = k.env.cluster.RESTConfig(), hostconn.Options{Target: k.target(), Files: nodeFiles(k.site)}
	tombolo := embedded.New(ctx, o)
	if opts = append(opts, nodeutil.WithClient(k.client())); configure {
		opts = append(opts, tombolo.Configure)
	}
	var running sync.WaitGroup
	stop = func() {
		cancel()
		running.Wait()
		if err := tombolo.Wait(); err != nil {
			k.Error(err)
		}
	}
	k.Cleanup(stop)
	node, err := nodeutil.NewNode(k.name, tombolo.NewProvider, opts...)
	must(k.T, err)
	running.Go(func() { _ = node.Run(ctx) })
	must(k.T, node.WaitReady(ctx, usual))
	return stop
}

// TestEmbeddedProviderWithAlternativeSettings first runs with nodeutil's defaults, under which the PodController replaces the environment
// variables of the pods that it passes. It then restarts the node with Configure and a static pod.
func TestEmbeddedProviderWithAlternativeSettings(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s, listen := require(t).embeddedSite(t, "embedded-stock")
	k := on(t, s)
	template := func(c *nodeutil.NodeConfig) error {
		c.NodeSpec.Annotations = map[string]string{"example.com/owner": "test"}
		return nil
	}
	stop := startEmbedded(k, provider.Options{Listen: listen}, false, template)
	k.kubectl("create", "configmap", "settings", "--from-literal=word=hello")
	pod := k.awaitPodReady(k.create(k.pod("env", `echo "$WORD $LIMIT" > /marks/env; exec sleep 1d`, func(p *v1.Pod) {
		c := &p.Spec.Containers[0]
		c.Resources.Limits = v1.ResourceList{v1.ResourceMemory: resource.MustParse("64Mi")}
		c.Env = []v1.EnvVar{
			{Name: "WORD", ValueFrom: &v1.EnvVarSource{ConfigMapKeyRef: &v1.ConfigMapKeySelector{LocalObjectReference: v1.LocalObjectReference{Name: "settings"}, Key: "word"}}},
			{Name: "LIMIT", ValueFrom: &v1.EnvVarSource{ResourceFieldRef: &v1.ResourceFieldSelector{Resource: "limits.memory"}}},
		}
	})))
	k.awaitLines("env", 1)
	if got, err := os.ReadFile(k.mark("env")); string(got) != "hello 67108864\n" {
		t.Errorf("the container's variables are %q (%v); the PodController drops the second one", got, err)
	}
	before := k.running(t, pod.UID)
	stop()

	// Without its ConfigMap, the PodController never passes the running pod again.
	k.kubectl("delete", "configmap", "settings")
	stop = startEmbedded(k, provider.Options{Listen: listen}, false, template)
	k.awaitPodReady(k.create(k.pod("later", "exec sleep 1d")))
	if after := k.running(t, pod.UID); len(after) != 1 || after["main"] != before["main"] {
		t.Errorf("containers %v ran before the restart, and %v after it", before, after)
	}
	stop()

	manifests := t.TempDir()
	must(t, os.WriteFile(filepath.Join(manifests, "static.json"), staticManifest(k, "static", "v1"), 0o644))
	startEmbedded(k, provider.Options{Listen: listen, StaticPods: provider.StaticPods{Dir: manifests}}, true, template)
	eventually(t, usual, "the mirror pod is Ready", func() error {
		mirror, err := k.client().CoreV1().Pods(k.namespace).Get(t.Context(), "static-"+k.name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		return ready(mirror)
	})
	must(t, k.client().CoreV1().Nodes().Delete(t.Context(), k.name, metav1.DeleteOptions{}))
	eventually(t, usual, "the Node is registered again with its annotation", func() error {
		node, err := k.client().CoreV1().Nodes().Get(t.Context(), k.name, metav1.GetOptions{})
		if err == nil && node.Annotations["example.com/owner"] != "test" {
			return fmt.Errorf("its annotations are %v", node.Annotations)
		}
		return err
	})
	must(t, k.hostProc.Kill())
	eventually(t, usual, "the Node reports the lost host", func() error {
		condition, err := k.readyCondition(t.Context())
		if err == nil && condition.Status != v1.ConditionFalse {
			return fmt.Errorf("its condition is %+v", condition)
		}
		return err
	})
}
