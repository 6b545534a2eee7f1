// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// switchNode restarts tombolo node from another binary.
func (s *site) switchNode(t *testing.T, binary string) {
	t.Helper()
	must(t, s.nodeProc.Stop(t.Context()))
	s.nodeBinary = binary
	must(t, s.startNode())
}

// switchHost restarts tombolo host from another binary.
func (s *site) switchHost(t *testing.T, binary string) {
	t.Helper()
	must(t, s.hostProc.Stop(t.Context()))
	s.hostBinary = binary
	must(t, s.startHost())
}

// TestUpgradeOfEitherEnd upgrades the node and then the host from the last release, and rolls them back in the same order, so that
// each version of the node runs against each version of the host. The release creates the link certificates, the host's root
// directory, the built-in pod network, an offline checkpoint and a plugin record.
func TestUpgradeOfEitherEnd(t *testing.T) {
	t.Parallel()
	testUpgradeOfEitherEnd(t, require(t).newSite("slipway"), requireRelease(t, lastRelease), "10.251.255.0/24")
}

func testUpgradeOfEitherEnd(t *testing.T, s *site, old, podCIDR string) {
	e := s.env
	s.hostBinary, s.nodeBinary, s.pki, s.bare = old, old, t.TempDir(), true
	// The node shares its address with other nodes, so it opens no peer port and no NodePorts.
	s.hostArgs, s.nodeArgs = []string{"--offline-max=1h"}, []string{"--offline", "--pod-cidr=" + podCIDR, "--peer-port=-1", "--node-ports=false"}
	must(t, e.runBinary(t.Context(), old, "pki", "init", "--dir", s.pki))
	e.allowClusterNetwork(t, s.name)
	s.startFor(t)
	v := board(t, s)
	must(t, e.tombolo(t.Context(), "pki", "node", "--dir", s.pki, "--name", "issued-by-the-old-ca"))
	dra := newDRADriver(v.tester)
	dra.register()
	claimant := dra.createPod("claimant", everywhere, behind("greeter"), func(p *v1.Pod) {
		p.Spec.Containers[0].Command = []string{"nc", "-ll", "-p", strconv.Itoa(backendPort), "-e", "echo", "hello"}
	})
	greeter := createService(v.tester, "greeter", "greeter")
	held := v.hold(claimant)
	dra.awaitPrepared(claimant.Name)
	crew := v.held[0].pod
	awaitCheckpoint(v.tester, crew, claimant)
	requireCheckpoint(v.tester, e.binary, crew, claimant)

	step := func(switchTo func(*testing.T, string), binary string) {
		v.replace(func() { switchTo(t, binary) })
		v.requireRoutes()
		// The carriedPod is new, and the crew has its network from the release.
		for _, pod := range []*v1.Pod{v.carriedPod, crew} {
			awaitExec(v.tester, pod, "", "sh", "-c", connectToAPIServer)
			awaitExec(v.tester, pod, "hello", "sh", "-c", fmt.Sprintf("nc -w 5 %s %d -e sh -c 'cat > /tmp/greeting' && cat /tmp/greeting", greeter, servicePort))
		}
		v.requireUnchanged(held)
	}
	step(s.switchNode, e.binary)
	step(s.switchHost, e.binary)
	requireCheckpoint(v.tester, old, crew, claimant)
	dra.awaitPrepared(claimant.Name)
	step(s.switchNode, old)
	step(s.switchHost, old)
	v.remove(claimant)
	dra.awaitPrepared()
	requireNothingSkipped(t, s)
}

// connectToAPIServer is a script that succeeds only with the cluster network.
const connectToAPIServer = "nc -w 5 $KUBERNETES_SERVICE_HOST $KUBERNETES_SERVICE_PORT -e true"

// allowClusterNetwork grants a node the permissions that the cluster network of a release needs with --pod-cidr.
func (e *environment) allowClusterNetwork(t *testing.T, node string) {
	t.Helper()
	for _, args := range [][]string{
		{"create", "clusterrole", "network-" + node, "--verb=list,watch", "--resource=endpointslices.discovery.k8s.io,servicecidrs.networking.k8s.io"},
		{"create", "clusterrolebinding", "network-" + node, "--clusterrole=network-" + node, "--user=system:node:" + node},
	} {
		_, err := e.cluster.Kubectl(t.Context(), args...)
		must(t, err)
	}
}

// TestUpgradeFromEarlierReleases repeats the tests of the last release with each earlier one since 0.3.
func TestUpgradeFromEarlierReleases(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	var subnets atomic.Int32
	forEachRelease(t, earlierReleases("0.3"), func(t *testing.T, sitePrefix, old string) {
		// The sites share a cluster, so each release needs its own pod CIDR.
		podCIDR := fmt.Sprintf("10.251.%d.0/24", 252-subnets.Add(1))
		testUpgradeOfEachFeature(t, e, sitePrefix, old, podCIDR)
	})
}

func testUpgradeOfEachFeature(t *testing.T, e *environment, sitePrefix, old, podCIDR string) {
	for name, test := range map[string]func(*testing.T){
		"tls":     func(t *testing.T) { testUpgradeOfEitherEnd(t, e.newSite(sitePrefix+"slipway"), old, podCIDR) },
		"reverse": func(t *testing.T) { testUpgradeOfAJoinedHost(t, e.newSite(sitePrefix+"mooring"), old) },
		"ssh":     func(t *testing.T) { testUpgradeOverSSH(t, e.newSite(sitePrefix+"drydock"), old) },
		"host":    func(t *testing.T) { testUpgradeOfAHostByItsNode(t, e.newSite(sitePrefix+"graving"), old) },
		"plugins": func(t *testing.T) { testUpgradeWithPlugins(t, e.newSite(sitePrefix+"plugins"), old) },
		"offline": func(t *testing.T) { testUpgradeOfOfflineHosts(t, e, sitePrefix, old) },
		"pool":    func(t *testing.T) { testUpgradeOfAPool(t, e.binary, old) },
		"site":    func(t *testing.T) { testUpgradeOfASite(t, e.binary, old) },
		"network": func(t *testing.T) { testUpgradeOfTheNetwork(t, e.binary, old) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// TestUpgradeFromRelease02 covers the pod network and the stored state of release 0.2, and a pool whose pods record no releases.
func TestUpgradeFromRelease02(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	old := requireRelease(t, "0.2")
	t.Run("tls", func(t *testing.T) {
		t.Parallel()
		testUpgradeOfEitherEnd(t, e.newSite("v02-slipway"), old, "10.251.252.0/24")
	})
	t.Run("pool", func(t *testing.T) {
		t.Parallel()
		f, _ := startReleasedPool(t, old, 0)
		f.joinMembers(t)
		f.upgradeAndRollBack(t, e.binary, old, func() {})
	})
}

// TestUpgradeFromRelease01 covers each link of release 0.1.
func TestUpgradeFromRelease01(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	old := requireRelease(t, "0.1")
	t.Run("tls", func(t *testing.T) {
		t.Parallel()
		testUpgradeInBothOrders(t, e.newSite("v01-slipway"), old)
	})
	t.Run("reverse", func(t *testing.T) {
		t.Parallel()
		testUpgradeOfAJoinedHost(t, e.newSite("v01-mooring"), old)
	})
	t.Run("ssh", func(t *testing.T) {
		t.Parallel()
		testUpgradeOverSSH(t, e.newSite("v01-drydock"), old)
	})
}

// testUpgradeInBothOrders upgrades each process and rolls it back, first the node and then the host, and then in the other order.
func testUpgradeInBothOrders(t *testing.T, s *site, old string) {
	e := s.env
	s.hostBinary, s.nodeBinary, s.pki = old, old, t.TempDir()
	must(t, e.runBinary(t.Context(), old, "pki", "init", "--dir", s.pki))
	s.startFor(t)
	v := board(t, s)
	must(t, e.tombolo(t.Context(), "pki", "node", "--dir", s.pki, "--name", "issued-by-the-old-ca"))
	for _, step := range []struct {
		switchTo func(*testing.T, string)
		binary   string
	}{
		{s.switchNode, e.binary}, {s.switchHost, e.binary}, {s.switchNode, old}, {s.switchHost, old},
		{s.switchHost, e.binary}, {s.switchNode, e.binary}, {s.switchHost, old}, {s.switchNode, old},
	} {
		v.replace(func() { step.switchTo(t, step.binary) })
		v.requireRoutes()
	}
}

// requireRoutes checks that the node serves every kubelet API route of the release. The release itself has to pass, too, which
// validates the list.
func (v *upgradeWorkload) requireRoutes() {
	v.Helper()
	crew, err := v.client().CoreV1().Pods(v.carriedPod.Namespace).Get(v.Context(), "crew", metav1.GetOptions{})
	must(v.T, err)
	pod := "/" + crew.Namespace + "/" + crew.Name
	check := func(method, path string, want int) {
		v.Helper()
		// AbsPath keeps a trailing slash only if it gets the path as one argument.
		body, err := v.client().CoreV1().RESTClient().Verb(method).AbsPath("/api/v1/nodes/" + v.name + "/proxy" + path).DoRaw(v.Context())
		got := http.StatusOK
		if err != nil {
			var status *apierrors.StatusError
			if !errors.As(err, &status) {
				v.Fatal(err)
			}
			got = int(status.Status().Code)
		}
		if got != want {
			v.Errorf("%s %s on %s returned %d, want %d: %v: %.200s", method, path, v.nodeBinary, got, want, err, body)
		}
	}
	for _, path := range []string{
		"/healthz", "/healthz/ping", "/healthz/syncloop", "/pods", "/pods/", "/runningpods", "/runningpods/", "/containerLogs" + pod + "/main",
		"/metrics", "/metrics/cadvisor", "/metrics/probes", "/metrics/resource", "/metrics/slis", "/stats/summary",
	} {
		check(http.MethodGet, path, http.StatusOK)
	}
	// Without a protocol upgrade, a streaming route returns 400. An unknown route returns 404 or 405.
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		for _, pod := range []string{pod, pod + "/" + string(crew.UID)} {
			for _, path := range []string{"/exec" + pod + "/main", "/attach" + pod + "/main", "/portForward" + pod} {
				check(method, path, http.StatusBadRequest)
			}
		}
	}
}

func TestUpgradeOfAJoinedHost(t *testing.T) {
	t.Parallel()
	testUpgradeOfAJoinedHost(t, require(t).newSite("mooring"), requireRelease(t, lastRelease))
}

// testUpgradeOfAJoinedHost upgrades and rolls back both ends of a reverse link. The release creates the join directory, the host's
// join identity and the node's certificate directory, and no later process may need to bootstrap or join again.
func testUpgradeOfAJoinedHost(t *testing.T, s *site, old string) {
	e := s.env
	s.hostBinary, s.nodeBinary = old, old
	s.reverse, s.joins, s.bootstrap = true, true, true
	s.startFor(t)
	k := on(t, s)
	held := k.hold(k.create(k.pod("moored", waits, everlasting)))
	token, err := createJoinToken(t.Context(), s)
	must(t, err)
	// Without its service account, the node can only use the client certificate in its certificate directory.
	must(t, k.client().CoreV1().ServiceAccounts(s.account).Delete(t.Context(), s.serviceAccount, metav1.DeleteOptions{}))

	check := func(step string) {
		t.Helper()
		// A new pod proves that both processes work, which a Ready condition from before the restart does not.
		k.awaitPodReady(k.create(k.pod(step, waits)))
		k.requireUnchanged(held)
	}
	s.switchNode(t, e.binary)
	check("new-node")
	s.switchHost(t, e.binary)
	check("new-host")
	// The current version redeems a token of the release and so rewrites both directories, which the release reads next.
	must(t, joinHost(t.Context(), s, token))
	s.switchHost(t, e.binary)
	check("rejoined")
	s.switchNode(t, old)
	check("old-node")
	s.switchHost(t, old)
	check("old-host")

	bootstraps := 0
	for _, csr := range listCSRs(t, s, "client") {
		if csr.Spec.Username != "system:node:"+s.name {
			bootstraps++
		}
	}
	if bootstraps != 1 {
		t.Errorf("the node bootstrapped %d times, want once", bootstraps)
	}
}

func TestUpgradeOverSSH(t *testing.T) {
	t.Parallel()
	testUpgradeOverSSH(t, require(t).newSite("drydock"), requireRelease(t, lastRelease))
}

// testUpgradeOverSSH replaces a node of a release, and rolls it back. Each node uploads its own binary to the host.
func testUpgradeOverSSH(t *testing.T, s *site, old string) {
	s.sshUser, s.nodeBinary = testbed.SSHUser, old
	s.startFor(t)
	v := board(t, s)
	for _, binary := range []string{s.env.binary, old} {
		v.replace(func() { s.switchNode(t, binary) })
		if pids := hostProcesses(t, s); len(pids) == 0 {
			t.Error("no tombolo process runs on the host")
		}
	}
	log, err := os.ReadFile(s.nodeProc.LogFile())
	must(t, err)
	if uploads := uploadMessage.FindAll(log, -1); len(uploads) != 2 {
		t.Errorf("the node logged %q, want one upload of each version", uploads)
	}
}

// uploadMessage matches the log line of an upload over SSH. The second wording is that of release 0.1.
var uploadMessage = regexp.MustCompile(`Uploading binary to the host|the program is put on the host`)

// TestUpgradeOfAHostByItsNode lets a current node upgrade a host of the last release, and a node of that release roll the host back.
// Each version thus sends, checks, supervises and confirms the other.
func TestUpgradeOfAHostByItsNode(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeOfAHostByItsNode(t, require(t).newSite("graving"), requireRelease(t, lastRelease))
}

func testUpgradeOfAHostByItsNode(t *testing.T, s *site, old string) {
	e := s.env
	s.hostBinary, s.nodeBinary, s.hostWrapper = old, old, unitCapabilities(t)
	s.startFor(t)
	k := on(t, s)
	held := k.hold(k.create(k.pod("docked", waits, everlasting)))
	must(t, s.hostProc.Stop(t.Context()))
	s.hostBinary, s.hostArgs = filepath.Join(s.host.Dir(), "bin", "tombolo"), []string{"--allow-upgrades"}
	_, err := s.host.Exec(t.Context(), "install", "-D", old, s.hostBinary)
	must(t, err)
	must(t, s.startHost())

	// The supervisor executes the installed binary after the confirmation.
	awaitBinary := func(binary string) {
		running := fmt.Sprintf("/proc/%d/exe", s.hostProc.PID())
		eventually(t, 2*usual, "the host's main process to run "+binary, func() error {
			if out, err := exec.CommandContext(t.Context(), "cmp", binary, running).CombinedOutput(); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
			return nil
		})
	}
	requireCurrent := func(binary, pod string) {
		awaitBinary(binary)
		k.awaitPodReady(k.create(k.pod(pod, waits)))
		awaitUpgradeState(k, s.name, upgrade.Current, "")
		k.requireUnchanged(held)
	}
	s.switchNode(t, e.binary)
	requireCurrent(e.binary, "upgraded")

	// Three kills bring the release back, which then reports the failure. Kills do not prove the binary bad, so the node retries.
	for i := range 3 {
		k.awaitPodReady(k.create(k.pod(fmt.Sprint("before-crash-", i), waits)))
		must(t, s.hostProc.Kill())
		must(t, s.startHost())
	}
	awaitBinary(old)
	awaitUpgradeState(k, s.name, upgrade.Failed, "crashed 3 times")
	k.requireUnchanged(held)
	requireCurrent(e.binary, "retried")

	s.switchNode(t, old)
	requireCurrent(old, "downgraded")
}

// upgradeWorkload is the workload that must survive the replacement of processes.
type upgradeWorkload struct {
	*tester
	held []unchanged
	// leg counts the replacements, and carriedPod is the pod that started after the last one.
	leg        int
	carriedPod *v1.Pod
}

// waits is a script that exits on request.
const waits = `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`

// board starts the pods.
func board(t *testing.T, s *site) *upgradeWorkload {
	t.Helper()
	v := &upgradeWorkload{tester: on(t, s)}
	_, err := v.tryKubectl(nil, "create", "configmap", "chart", "--from-literal=course=north")
	must(t, err)
	crew := v.create(v.pod("crew", waits, initContainer("init", `echo x >> /marks/init`), inEveryWay, everywhere))
	probed := v.create(v.pod("probed", waits, everywhere, func(p *v1.Pod) {
		// This fails immediately if a file is gone, so it must not be attempted needlessly.
		p.Spec.Containers[0].LivenessProbe = &v1.Probe{FailureThreshold: 1, PeriodSeconds: 1, TimeoutSeconds: 30, ProbeHandler: v1.ProbeHandler{
			Exec: &v1.ExecAction{Command: []string{"true"}},
		}}
	}))
	// This pod has already restarted once.
	again := v.create(v.pod("again", `echo x >> /marks/again; [ $(wc -l < /marks/again) -ge 2 ] || exit 1; `+waits, everywhere))
	v.await(again, usual, "runs after a restart", func(p *v1.Pod) error {
		if len(p.Status.ContainerStatuses) == 1 && p.Status.ContainerStatuses[0].RestartCount == 1 {
			return ready(p)
		}
		return errNotYet
	})
	for _, pod := range []*v1.Pod{crew, probed, again} {
		v.held = append(v.held, v.hold(pod))
	}
	v.startCarriedPod()
	return v
}

// inEveryWay gives a pod volumes of each kind that the host writes, and a sidecar.
func inEveryWay(p *v1.Pod) {
	always := v1.ContainerRestartPolicyAlways
	sidecar := shell("sidecar", waits)
	sidecar.RestartPolicy = &always
	p.Spec.InitContainers = append(p.Spec.InitContainers, sidecar)
	p.Spec.Volumes = append(p.Spec.Volumes,
		v1.Volume{Name: "chart", VolumeSource: v1.VolumeSource{ConfigMap: &v1.ConfigMapVolumeSource{LocalObjectReference: v1.LocalObjectReference{Name: "chart"}}}},
		v1.Volume{Name: "hold", VolumeSource: v1.VolumeSource{EmptyDir: &v1.EmptyDirVolumeSource{Medium: v1.StorageMediumMemory}}},
		v1.Volume{Name: "token", VolumeSource: v1.VolumeSource{Projected: &v1.ProjectedVolumeSource{Sources: []v1.VolumeProjection{
			{ServiceAccountToken: &v1.ServiceAccountTokenProjection{Path: "token"}},
		}}}})
	p.Spec.Containers[0].VolumeMounts = append(p.Spec.Containers[0].VolumeMounts,
		v1.VolumeMount{Name: "chart", MountPath: "/chart"}, v1.VolumeMount{Name: "hold", MountPath: "/hold"}, v1.VolumeMount{Name: "token", MountPath: "/token"})
}

// startCarriedPod starts a pod under the current versions, which the next versions must terminate.
func (v *upgradeWorkload) startCarriedPod() {
	v.Helper()
	name := fmt.Sprintf("passenger-%d", v.leg)
	v.carriedPod = v.awaitPodReady(v.create(v.pod(name, waits, inEveryWay, everywhere, restart(v1.RestartPolicyNever), grace(30), preStop(`echo x >> /marks/`+name))))
}

// replace replaces a process, and checks that nothing changes except that streams must be reopened.
func (v *upgradeWorkload) replace(process func()) {
	v.Helper()
	v.leg++
	line := fmt.Sprintf("leg %d", v.leg)
	ctx, cancel := context.WithCancel(v.Context())
	defer cancel()
	shell := v.stream(ctx, "exec", "-i", "crew", "-c", "main", "--", "cat")
	log := v.stream(ctx, "logs", "-f", "crew", "-c", "main")
	_, err := io.WriteString(shell.in, line+"\n")
	must(v.T, err)
	shell.out.await(v.T, line)
	log.out.await(v.T, "running")

	process()

	must(v.T, v.awaitReady(v.Context()))
	for _, s := range []*stream{shell, log} {
		select {
		case <-s.ended:
		case <-time.After(usual):
			v.Fatalf("kubectl %v did not end with the process that it was served by", s.cmd.Args)
		}
	}
	v.requireStreams(line)
	v.requireEnd(v.carriedPod)
	for _, held := range v.held {
		v.requireUnchanged(held)
	}
	if n := v.lines("init"); n != 1 {
		v.Errorf("an init container ran %d times", n)
	}
	v.startCarriedPod()
}

// stream is a kubectl that runs until its stream closes.
type stream struct {
	cmd   *exec.Cmd
	in    io.WriteCloser
	out   *outputWatcher
	ended chan struct{}
}

// stream starts kubectl.
func (v *upgradeWorkload) stream(ctx context.Context, args ...string) *stream {
	v.Helper()
	s := &stream{cmd: v.kubectlCommand(ctx, args...), out: &outputWatcher{lines: make(chan string, 1000)}, ended: make(chan struct{})}
	s.cmd.Stdout = s.out
	var err error
	s.in, err = s.cmd.StdinPipe()
	must(v.T, err)
	must(v.T, s.cmd.Start())
	go func() {
		defer close(s.ended)
		_ = s.cmd.Wait()
	}()
	v.Cleanup(func() { <-s.ended }) // the context is canceled by then
	return s
}

// requireStreams opens streams again: a command writes to the log that another one follows from its beginning.
func (v *upgradeWorkload) requireStreams(line string) {
	v.Helper()
	ctx, cancel := context.WithCancel(v.Context())
	defer cancel()
	eventually(v.T, usual, "a log by way of the new process", func() error { // the API may show the node Ready from before
		got, err := v.tryKubectl(nil, "logs", "crew", "-c", "main")
		if err == nil && !strings.Contains(got, "running") {
			err = fmt.Errorf("it is %q", got)
		}
		return err
	})
	log := v.stream(ctx, "logs", "-f", "crew", "-c", "main")
	log.out.await(v.T, "running")
	got := v.kubectl("exec", "crew", "-c", "main", "--", "sh", "-c", `echo "`+line+`" > /proc/1/fd/1; cat /chart/course; test -s /token/token; echo x >> /hold/x; wc -l < /hold/x`)
	if want := fmt.Sprintf("north%d\n", v.leg); got != want {
		v.Errorf("exec printed %q, want %q", got, want)
	}
	log.out.await(v.T, line)
	if text := log.out.all.String(); strings.Count(text, "leg ") != v.leg {
		v.Errorf("the log has not each of %d lines once: %q", v.leg, text)
	}
}

// requireEnd terminates a pod that other versions started, by a natural exit or with its hook.
func (v *upgradeWorkload) requireEnd(pod *v1.Pod) {
	v.Helper()
	hooks := 0
	if v.leg%2 == 0 {
		hooks = 1
	} else {
		_, _ = v.tryKubectl(nil, "exec", pod.Name, "-c", "main", "--", "kill", "1") // which the end of the container may kill in turn
		v.awaitPhase(pod, v1.PodSucceeded)
	}
	v.remove(pod)
	v.awaitGone(pod, usual)
	if n := v.lines(pod.Name); n != hooks {
		v.Errorf("the hook of pod %s ran %d times, want %d", pod.Name, n, hooks)
	}
	v.awaitCollected(pod)
	if left, _ := filepath.Glob(filepath.Join(v.rootDir(), "*", string(pod.UID))); len(left) > 0 {
		v.Errorf("left of pod %s: %v", pod.Name, left)
	}
}
