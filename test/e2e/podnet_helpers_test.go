// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// Ports of netprobe serve, and of the Services in front of it.
const (
	backendPort  = 8080
	unlistedPort = 8081 // served, but listed by no Service
	servicePort  = 80
	closedPort   = 81 // a Service port on whose target port nothing listens
)

// netprobe is the path of the binary in a pod.
const netprobe = "/marks/netprobe"

// startNetwork starts a cluster with a kubelet node, kube-proxy and CoreDNS. It returns a tester for that node, which runs the pods
// remote-0 and remote-1. The Service "single" selects the first, and "pair" selects both. Pods of the namespace may list its pods.
func startNetwork(t *testing.T, options testbed.Options) *tester {
	t.Helper()
	e := ownNetworkEnvironment(t, options)
	node, err := nodes.StartClusterNetwork(t.Context(), e.cluster)
	must(t, err)
	return startBackends(t, e, node.Host)
}

// ownNetworkEnvironment starts a cluster without nodes for one test.
func ownNetworkEnvironment(t *testing.T, options testbed.Options) *environment {
	t.Helper()
	e := &environment{binary: require(t).binary, cluster: testbed.StartT(t, options)}
	e.pki = filepath.Join(e.cluster.StateDir(), "link")
	must(t, e.tombolo(t.Context(), "pki", "init", "--dir", e.pki))
	return e
}

// startBackends creates the pods and Services of startNetwork on a kubelet node.
func startBackends(t *testing.T, e *environment, host *testbed.Host) *tester {
	t.Helper()
	worker := &site{env: e, name: host.Name(), host: host}
	must(t, worker.attach())
	t.Cleanup(func() { must(t, worker.close()) })

	k := on(t, worker)
	build := e.cluster.Command(t.Context(), "go", "build", "-trimpath", "-ldflags=-s -w", "-o", k.mark("netprobe"), "./netprobe")
	build.Env = append(build.Env, "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building netprobe: %v\n%s", err, out)
	}
	remote := []*v1.Pod{k.create(backendPod(k, "remote-0", behind("single", "pair", "mixed"))), k.create(backendPod(k, "remote-1", behind("pair")))}
	createService(k, "single", "single")
	createService(k, "pair", "pair")
	k.kubectl("create", "role", "pod-reader", "--verb=list", "--resource=pods")
	k.kubectl("create", "rolebinding", "pod-reader", "--role=pod-reader", "--serviceaccount="+k.namespace+":default")
	for _, pod := range remote {
		k.awaitPodReady(pod)
	}
	return k
}

// isolatedSite returns a tester, in k's namespace, for a new site that has no route to the cluster's pods and Services. The site's host
// runs, but its node does not. The node gets the chart's RBAC permissions.
func isolatedSite(t *testing.T, k *tester, name string, edit func(*site)) *tester {
	t.Helper()
	s := k.env.newSite(name)
	s.isolated, s.bootstrap = true, true
	edit(s)
	s.closeAfter(t)
	must(t, s.startMachine(t.Context()))
	other := &tester{T: t, site: s, namespace: k.namespace, dir: k.dir}
	t.Cleanup(func() {
		if t.Failed() && k.env.cluster.Host(name) != nil {
			diagnosef(t, "network of host %s:\n%s", name, networkState(other))
		}
	})
	return other
}

// runNode starts the node, or restarts it, with flags that override the earlier ones.
func runNode(k *tester, flags ...string) {
	k.Helper()
	if k.nodeProc != nil {
		must(k.T, k.nodeProc.Stop(k.Context()))
	}
	k.nodeCommand = append(k.nodeCommand, flags...)
	must(k.T, k.startNode())
}

// backendPod is a pod that runs netprobe serve. Tests also run netprobe's client commands in it.
func backendPod(k *tester, name string, edit ...func(*v1.Pod)) *v1.Pod {
	return k.pod(name, "exec "+netprobe+" serve", append(edit, everywhere, func(p *v1.Pod) {
		p.Spec.AutomountServiceAccountToken = ptr.To(true)
	})...)
}

// behind adds a pod to the groups that Services select.
func behind(groups ...string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		for _, group := range groups {
			metav1.SetMetaDataLabel(&p.ObjectMeta, group, "member")
		}
	}
}

// createService creates a Service for a group of backends, and returns its ClusterIP.
func createService(k *tester, name, group string, edit ...func(*v1.ServiceSpec)) string {
	k.Helper()
	service := &v1.Service{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1.ServiceSpec{
		Selector: map[string]string{group: "member"},
		Ports: []v1.ServicePort{
			{Name: "tcp", Port: servicePort, TargetPort: intstr.FromInt32(backendPort)},
			{Name: "udp", Port: servicePort, TargetPort: intstr.FromInt32(backendPort), Protocol: v1.ProtocolUDP},
			{Name: "closed", Port: closedPort},
		},
	}}
	for _, e := range edit {
		e(&service.Spec)
	}
	created, err := k.client().CoreV1().Services(k.namespace).Create(k.Context(), service, metav1.CreateOptions{})
	must(k.T, err)
	return created.Spec.ClusterIP
}

// clusterIP returns the ClusterIP of a Service in the namespace.
func clusterIP(k *tester, name string) string {
	k.Helper()
	service, err := k.client().CoreV1().Services(k.namespace).Get(k.Context(), name, metav1.GetOptions{})
	must(k.T, err)
	return service.Spec.ClusterIP
}

// execIn runs a command in a pod and returns its trimmed output. It uses CRI, so it works while the link is down.
func execIn(k *tester, pod *v1.Pod, command ...string) (string, error) {
	k.Helper()
	response, err := k.runtime.ExecSync(k.Context(), &runtimeapi.ExecSyncRequest{
		ContainerId: k.running(k.T, pod.UID)["main"], Cmd: command, Timeout: int64(2 * usual / time.Second),
	})
	must(k.T, err)
	if response.GetExitCode() != 0 {
		err = fmt.Errorf("%s exited with status %d: %s", strings.Join(command, " "), response.GetExitCode(), response.GetStderr())
	}
	return strings.TrimSpace(string(response.GetStdout())), err
}

// runProbe runs netprobe in a pod, once.
func runProbe(k *tester, pod *v1.Pod, args string) (string, error) {
	k.Helper()
	return execIn(k, pod, append([]string{netprobe}, strings.Fields(args)...)...)
}

// awaitExec waits until a command in a pod succeeds with the given output.
func awaitExec(k *tester, pod *v1.Pod, want string, command ...string) {
	k.Helper()
	eventually(k.T, usual, strings.Join(command, " ")+" in pod "+pod.Name, func() error {
		got, err := execIn(k, pod, command...)
		if err == nil && got != want {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

// awaitProbe is awaitExec for netprobe.
func awaitProbe(k *tester, pod *v1.Pod, args, want string) {
	k.Helper()
	awaitExec(k, pod, want, append([]string{netprobe}, strings.Fields(args)...)...)
}

// awaitInternet waits until a pod fetches the internet's page from a server name below the internet's domain.
func awaitInternet(k *tester, pod *v1.Pod, name string) {
	k.Helper()
	awaitProbe(k, pod, "lookup udp "+name+"."+testbed.InternetDomain, testbed.InternetServer)
	awaitPage(k, pod, name+"."+testbed.InternetDomain)
}

func awaitPage(k *tester, pod *v1.Pod, server string) {
	k.Helper()
	awaitExec(k, pod, strings.TrimSpace(testbed.InternetPage), "timeout", "5", "wget", "-q", "-O", "-", "http://"+server)
}

// requireProbe fails the test unless netprobe succeeds on the first attempt.
func requireProbe(k *tester, pod *v1.Pod, args string) string {
	k.Helper()
	out, err := runProbe(k, pod, args)
	must(k.T, err)
	return out
}

// requireProbeFails fails the test unless netprobe fails with an error that contains text.
func requireProbeFails(k *tester, pod *v1.Pod, args, text string) {
	k.Helper()
	if out, err := runProbe(k, pod, args); err == nil || !strings.Contains(err.Error(), text) {
		k.Errorf("netprobe %s in pod %s: %q, %v; want an error with %q", args, pod.Name, out, err, text)
	}
}

// requireAPIAccess fails the test unless client-go in the pod lists the namespace's pods.
func requireAPIAccess(k *tester, pod *v1.Pod) {
	k.Helper()
	eventually(k.T, usual, "a list of pods from client-go in pod "+pod.Name, func() error {
		names, err := runProbe(k, pod, "pods "+k.namespace)
		if err == nil && !slices.Contains(strings.Fields(names), pod.Name) {
			err = fmt.Errorf("the list is %q", names)
		}
		return err
	})
}

// inNetwork runs a shell script in the host's network namespace.
func inNetwork(k *tester, script string) string {
	k.Helper()
	out, err := k.host.ExecInNetwork(context.WithoutCancel(k.Context()), "sh", "-ec", script)
	must(k.T, err)
	return out
}

// networkState describes everything on the host that a pod network can change, except for IP forwarding and the anycast routes
// that come with it. It omits link-local routes, which the kernel adds some time after an interface.
func networkState(k *tester) string {
	k.Helper()
	files, err := k.host.Exec(context.WithoutCancel(k.Context()), "sh", "-c",
		`find "$1" -type f -exec cksum {} +; ls -A "$2"; find /run -path '/run/tombolo*'`, "sh", k.host.CNIConfDir(), k.host.CNIBinDir())
	must(k.T, err)
	return files + inNetwork(k, `ip -brief link; ip rule; ip -6 rule; ip route show table all | grep -v -e fe80:: -e ff00:: -e ^anycast
		nft --stateless list ruleset; iptables-legacy-save | grep -e ^- || true`)
}

// tomboloProcesses returns the command lines of Tombolo's processes on the host.
func tomboloProcesses(k *tester) []string {
	k.Helper()
	own, err := k.host.Exec(k.Context(), "readlink", "/proc/self/ns/uts")
	must(k.T, err)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	must(k.T, err)
	var found []string
	for _, dir := range dirs {
		// Both reads fail for a process that has exited.
		uts, _ := os.Readlink(filepath.Join(dir, "ns", "uts"))
		line, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
		args := strings.Split(string(line), "\x00")
		if uts == strings.TrimSpace(own) && strings.HasPrefix(filepath.Base(args[0]), "tombolo") {
			found = append(found, strings.Join(args, " "))
		}
	}
	return found
}

// scrapeNode returns the metrics of a node that has --metrics-address.
func scrapeNode(k *tester) string {
	k.Helper()
	request, err := http.NewRequestWithContext(k.Context(), http.MethodGet, "http://"+k.metricsAddress+"/metrics", nil)
	must(k.T, err)
	response, err := http.DefaultClient.Do(request)
	must(k.T, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(k.T, err)
	return string(body)
}

// metricSum adds up the series that start with prefix.
func metricSum(t *testing.T, metrics, prefix string) (sum float64) {
	t.Helper()
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, prefix) {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
			must(t, err)
			sum += value
		}
	}
	return sum
}

// awaitMetrics waits until each series is positive.
func awaitMetrics(k *tester, scrape func() string, series ...string) {
	k.Helper()
	eventually(k.T, usual, "positive metrics", func() error {
		metrics := scrape()
		for _, prefix := range series {
			if metricSum(k.T, metrics, prefix) <= 0 {
				return fmt.Errorf("%s is zero or missing", prefix)
			}
		}
		return nil
	})
}
