// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// imageVersion is the tag of the image that the tests assemble.
	imageVersion = "e2e"
	// heldPods run while the release is changed.
	heldPods = 20
	// helmTimeout is for a node to be Ready from nothing.
	helmTimeout = "5m"
	// hostExitTimeout is how soon a host process must exit after its connection closes. It is shorter than the idle timeout.
	hostExitTimeout = 10 * time.Second
	// reportedMemory is the memory capacity that the chart values set.
	reportedMemory = "3Gi"
	// linkSecret is the Secret of the link.
	linkSecret = "link"
	// processes selects the pods of nodes' processes.
	processes = "tombolo.dev/node"
	// everyKind lists the kinds of objects that a chart may create, including those of its tests and dependent objects.
	everyKind = "pods,deployments,replicasets,services,endpointslices,configmaps,secrets,serviceaccounts,networkpolicies,poddisruptionbudgets," +
		"roles,rolebindings,clusterroles,clusterrolebindings,nodes,jobs,statefulsets,leases,validatingadmissionpolicies,validatingadmissionpolicybindings"
)

// release is the chart, installed for one node whose process runs in a pod of another.
type release struct {
	*testing.T
	chart.Release
	env *environment
}

// TestHelmRelease follows releases from install to uninstall as docs/install-helm.md describes, with the image from make image, in a
// namespace that enforces the restricted Pod Security Standard.
func TestHelmRelease(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	quay := e.ownSite(t, "quay")
	must(t, e.importImage(t, quay))
	t.Run("tls", func(t *testing.T) { follow(t, quay, e.newSite("skiff")) })
	t.Run("ssh", func(t *testing.T) {
		dinghy := e.newSite("dinghy")
		dinghy.sshUser = testbed.SSHUser
		follow(t, quay, dinghy)
	})
	t.Run("reverse", func(t *testing.T) {
		raft := e.newSite("raft")
		raft.reverse = true
		follow(t, quay, raft)
	})
}

// follow installs, upgrades and uninstalls a release whose pod runs on one site and is the node for another site's machine.
func follow(t *testing.T, from, to *site) {
	to.closeAfter(t)
	must(t, to.startMachine(t.Context()))
	k := on(t, to)
	before := inventory(t, to)
	r := newRelease(t, from, to)
	if to.reverse {
		r.balance(to)
	}

	r.helm("install", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
	if condition, err := to.readyCondition(t.Context()); err != nil || condition.Status != v1.ConditionTrue {
		t.Errorf("after helm install --wait the node's condition is %+v, %v", condition, err)
	}
	if memory := k.kubectl("get", "node", to.name, "-o", "jsonpath={.status.capacity.memory}"); memory != reportedMemory {
		t.Errorf("the node has %s of memory, and the values say %s", memory, reportedMemory)
	}
	held := make([]unchanged, heldPods)
	for i := range held {
		held[i].pod = k.create(k.pod(fmt.Sprintf("held-%02d", i), `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`, everywhere))
	}
	for i := range held {
		held[i] = k.hold(held[i].pod)
	}
	requireSame := func(t *testing.T) {
		t.Helper()
		k := k.part(t)
		eventually(t, usual, "a log by way of the new process", func() error {
			approveServing(t, to)
			if got, err := k.tryKubectl(nil, "logs", held[0].pod.Name); got != "running\n" {
				return fmt.Errorf("%q, %w", got, err)
			}
			return nil
		})
		for _, u := range held {
			k.requireUnchanged(u)
		}
	}
	requireSame(t)

	t.Run("helm test", func(t *testing.T) {
		r := r.part(t)
		out := r.helm("test", r.Name, "--namespace", r.Namespace, "--timeout", helmTimeout, "--logs")
		if !strings.Contains(out, "A pod runs on "+to.name) {
			t.Errorf("it shows no log of a pod on the node:\n%s", out)
		}
		if pods := r.pods("app.kubernetes.io/name=tombolo-test"); pods != "" {
			t.Errorf("it left %s", pods)
		}
	})
	for _, change := range []struct {
		name string
		args []string
	}{
		{"upgrade", append(r.Args(), "--set", "logLevel=2")},
		{"rollback", []string{r.Name, "1", "--namespace", r.Namespace}},
	} {
		t.Run("helm "+change.name, func(t *testing.T) {
			r := r.part(t)
			was := r.pods(processes)
			r.helm(change.name, append(change.args, "--wait", "--timeout", helmTimeout)...)
			if now := r.pods(processes); now == was {
				t.Errorf("the process is still that of %s", now)
			}
			requireSame(t)
		})
	}
	t.Run("helm uninstall", func(t *testing.T) {
		r := r.part(t)
		k.kubectl("drain", to.name, "--ignore-daemonsets", "--delete-emptydir-data", "--force", "--timeout", helmTimeout)
		eventually(t, usual, "an empty machine", func() error {
			if left, err := to.host.Crictl(t.Context(), "pods", "-q"); err != nil || left != "" {
				return fmt.Errorf("there are %q, %w", left, err)
			}
			return nil
		})
		for _, u := range held {
			k.part(t).awaitCollected(u.pod) // directories are removed after the sandbox
		}
		r.helm("uninstall", r.Name, "--namespace", r.Namespace)
		_, err := r.env.cluster.Kubectl(t.Context(), "wait", "--for=delete", "pod", "-n", r.Namespace, "-l", processes, "--timeout", helmTimeout)
		must(t, err)
		k.kubectl("delete", "node", to.name)
		eventually(t, usual, "nothing of the release is in the cluster", r.nothingLeft)
		awaitNoHostProcess(t, to, hostExitTimeout)
		if to.sshUser != "" {
			requireNothingNew(t, to, before)
		}
	})
}

// inventory lists the machine's files and mounts, except those of containerd and its plugins.
func inventory(t *testing.T, s *site) map[string]bool {
	t.Helper()
	theirs := []string{filepath.Join(s.host.Dir(), "containerd"), filepath.Join(s.host.Dir(), "cni"), filepath.Join(s.host.Changes(), "var/lib/cni")}
	there := map[string]bool{}
	must(t, filepath.WalkDir(s.host.Dir(), func(path string, _ fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // it was removed meanwhile
		}
		if slices.Contains(theirs, path) {
			return fs.SkipDir
		}
		there[path] = true
		return err
	}))
	mounts, err := s.host.Exec(t.Context(), "cut", "-d", " ", "-f", "2", "/proc/self/mounts")
	must(t, err)
	for mount := range strings.Lines(mounts) {
		there["mounted at "+strings.TrimSpace(mount)] = true
	}
	return there
}

// requireNothingNew fails the test if the machine has new files or mounts, other than the uploaded binary, the root directory and the empty
// directories for logs and log symlinks.
func requireNothingNew(t *testing.T, s *site, before map[string]bool) {
	t.Helper()
	program, logs := filepath.Join(s.host.Changes(), cacheDir(s)), filepath.Dir(s.logsDir())
	empty := []string{logs, s.logsDir(), filepath.Join(logs, "containers")}
	for path := range inventory(t, s) {
		if before[path] || slices.Contains(empty, path) || strings.HasPrefix(path+"/", program+"/") || strings.HasPrefix(path+"/", s.rootDir()+"/") {
			continue
		}
		t.Errorf("left on the machine: %s", path)
	}
}

// everywhere lets a pod onto nodes with taints.
func everywhere(p *v1.Pod) { p.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists}} }

// newRelease creates what a user needs before the installation: a namespace, the link's Secret and the values.
func newRelease(t *testing.T, from, to *site) *release {
	t.Helper()
	secret, link := linkValues(t, to)
	r := releaseOf(t, from, to.name, fmt.Sprintf("nodes:\n  - name: %s\n    capacity: {memory: %s}\n", to.name, reportedMemory)+link)
	_, err := r.env.cluster.Kubectl(t.Context(), append([]string{"create", "secret", "generic", linkSecret, "-n", r.Namespace}, secret...)...)
	must(t, err)
	return r
}

// releaseOf creates a restricted namespace for a release whose pods run on from, and adds the testbed's settings to its values.
func releaseOf(t *testing.T, from *site, name, values string) *release {
	t.Helper()
	e := from.env
	r := &release{T: t, env: e, Release: chart.Release{Chart: "../../charts/tombolo", Name: "voyage-" + name, Namespace: "harbour-" + name}}
	_, err := e.cluster.Client().CoreV1().Namespaces().Create(t.Context(), &v1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name: r.Namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}}, metav1.CreateOptions{})
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			r.report(from)
		}
		_ = e.cluster.Client().CoreV1().Namespaces().Delete(context.Background(), r.Namespace, metav1.DeleteOptions{})
	})
	e.awaitAccount(t, r.Namespace)
	file := filepath.Join(t.TempDir(), "values.yaml")
	must(t, os.WriteFile(file, []byte(testbedValues(t, from)+values), 0o600))
	r.Values = []string{file}
	return r
}

// testbedValues returns the values that a release needs to run its pods on from.
func testbedValues(t *testing.T, from *site) string {
	t.Helper()
	server, err := url.Parse(from.env.cluster.Server())
	must(t, err)
	// ClusterIPs are unreachable on the testbed. The API server verifies serving certificates there.
	return fmt.Sprintf(`
image: {tag: %s, pullPolicy: Never}
nodeSelector: {kubernetes.io/hostname: %s}
identity: {servingCertificate: true}
extraEnv:
  - {name: KUBERNETES_SERVICE_HOST, value: %q}
  - {name: KUBERNETES_SERVICE_PORT, value: %q}
`, imageVersion, from.name, server.Hostname(), server.Port())
}

// linkValues returns the inputs of the Secret for the site's link, and the rest of the node's entry in the values.
func linkValues(t *testing.T, s *site) (secret []string, values string) {
	t.Helper()
	if s.sshUser == "" {
		link := "tls://" + s.linkAddress()
		if s.reverse {
			link = "reverse://" + s.name
		}
		return []string{
				"--from-file=ca.crt=" + s.linkFile("ca.crt"), "--from-file=tls.crt=" + s.linkFile("node-"+s.name+".crt"),
				"--from-file=tls.key=" + s.linkFile("node-"+s.name+".key"),
			}, fmt.Sprintf(`    link: %s
    tls: {existingSecret: %s}
`, link, linkSecret)
	}
	known, err := os.ReadFile(s.ssh.KnownHosts)
	must(t, err)
	return []string{"--from-file=ssh-privatekey=" + s.ssh.KeyFile}, fmt.Sprintf(`    link: ssh://%s@%s
    ssh: {existingSecret: %s, knownHosts: %q, sudo: true}
    extraArgs: [--host-ssh-cache-dir=%s, --host-containerd=%s, --root-dir=%s, --pod-logs-dir=%s]
`, s.sshUser, s.host.Address(), linkSecret, known, cacheDir(s), s.host.ContainerdSocket(), s.rootDir(), s.logsDir())
}

// balance stands in for the load balancer of the Service to which the host of a reverse link connects: it forwards connections to the
// Service's current endpoint.
func (r *release) balance(to *site) (stop func()) {
	r.Helper()
	listener, err := (&net.ListenConfig{}).Listen(r.Context(), "tcp", to.listenAddress())
	must(r.T, err)
	var connections sync.WaitGroup
	ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
	stop = sync.OnceFunc(func() {
		cancel()
		_ = listener.Close()
		connections.Wait()
	})
	r.Cleanup(stop)
	service := fmt.Sprintf("%s-%s-link", r.fullname(), to.name)
	connections.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			connections.Go(func() {
				defer in.Close()
				if out, err := r.dialService(ctx, service); err == nil {
					pipe(ctx, in, out)
				}
			})
		}
	})
	return stop
}

// dialService connects to an endpoint of a Service.
func (r *release) dialService(ctx context.Context, service string) (net.Conn, error) {
	list, err := r.env.cluster.Client().DiscoveryV1().EndpointSlices(r.Namespace).List(ctx, metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + service})
	if err != nil {
		return nil, err
	}
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if terminating := endpoint.Conditions.Terminating; terminating == nil || !*terminating {
				return (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort(endpoint.Addresses[0], fmt.Sprint(*slice.Ports[0].Port)))
			}
		}
	}
	return nil, errNotYet
}

// pipe copies both ways until either end closes, or ctx is done.
func pipe(ctx context.Context, a, b net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		_ = a.Close()
		_ = b.Close()
	})()
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
		both.Go(func() {
			defer cancel()
			_, _ = io.Copy(way[0], way[1])
		})
	}
	both.Wait()
}

// nothingLeft reports the release's objects that remain in the cluster.
func (r *release) nothingLeft() error {
	left, err := r.env.cluster.Kubectl(r.Context(), "get", everyKind, "-A", "-l", "app.kubernetes.io/instance="+r.Name, "-o", "name")
	if err != nil || left != "" {
		return fmt.Errorf("there are %q, %w", left, err)
	}
	return nil
}

// fullname is the prefix of the release's object names. The chart omits its own name if the release's name contains it.
func (r *release) fullname() string {
	if strings.Contains(r.Name, "tombolo") {
		return r.Name
	}
	return r.Name + "-tombolo"
}

func (r *release) part(t *testing.T) *release { return &release{T: t, Release: r.Release, env: r.env} }

// helm runs helm on the cluster and returns its output.
func (r *release) helm(command string, args ...string) string {
	r.Helper()
	out, err := chart.Helm(r.Context(), append([]string{command, "--kubeconfig", r.env.cluster.Kubeconfig()}, args...)...)
	must(r.T, err)
	return out
}

// requireFailure runs helm on the cluster, and requires it to fail with each of texts.
func (r *release) requireFailure(command string, args []string, texts ...string) {
	r.Helper()
	_, err := chart.Helm(r.Context(), append([]string{command, "--kubeconfig", r.env.cluster.Kubeconfig()}, args...)...)
	if err == nil || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(err.Error(), text) }) {
		r.Fatalf("helm %s returned %v, want a failure with %q", command, err, texts)
	}
	r.Log(err)
}

// pods returns the names of some pods of the release.
func (r *release) pods(selector string) string {
	r.Helper()
	out, err := r.env.cluster.Kubectl(r.Context(), "get", "pods", "-n", r.Namespace, "-l", selector, "-o", "name")
	must(r.T, err)
	return strings.TrimSpace(out)
}

// report records diagnostics for a failure.
func (r *release) report(from *site) {
	for _, args := range [][]string{
		{"get", "pods", "-o", "yaml"}, {"get", "events", "--sort-by=.lastTimestamp"},
		{"logs", "-l", "app.kubernetes.io/instance=" + r.Name, "--prefix", "--tail", "100"},
	} {
		out, err := r.env.cluster.Kubectl(context.Background(), append(args, "-n", r.Namespace)...)
		diagnosef(r.T, "$ kubectl %s\n%s%v", strings.Join(args, " "), out, err)
	}
	out, err := from.host.Crictl(context.Background(), "ps", "-a")
	diagnosef(r.T, "$ crictl ps -a\n%s%v", out, err)
}

// importImage assembles the image and puts it on the machine of a site.
func (e *environment) importImage(t *testing.T, s *site) error {
	t.Helper()
	return e.importImageAs(t, s, imageVersion)
}

// importImageAs is like importImage, with another tag and version.
func (e *environment) importImageAs(t *testing.T, s *site, version string) error {
	t.Helper()
	archive := filepath.Join(t.TempDir(), "tombolo-image.tar") // not shared, because parallel tests assemble it at once
	cmd := e.cluster.Command(t.Context(), "go", "run", "-C", "../../tools", "./cmd/image", "-version", version, "-arch", runtime.GOARCH, "-out", archive)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("assembling the image: %w\n%s", err, out)
	}
	return s.host.ImportImages(t.Context(), archive)
}
