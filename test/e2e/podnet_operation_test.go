// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// resumeLimit is how soon after a restart of a gateway or a node process new flows must work.
const resumeLimit = 10 * time.Second

// TestGatewayOperation covers restarts, rollouts and the opt-in settings. It has its own cluster, so that nothing else changes the
// rules of kube-proxy, and it is not parallel because of resumeLimit.
func TestGatewayOperation(t *testing.T) {
	testbed.Long(t)
	m := startMesh(t, startNetwork(t, testbed.Options{}))
	m.restartNodes(m.gatewayFlag())
	m.step("footprint", (*mesh).testGatewayFootprint)
	m.startGateway()
	m.step("restarts", (*mesh).testRestarts)
	m.step("rolling update", (*mesh).testRollingUpdate)
	m.step("pod to pod", (*mesh).testPodToPod)
	m.step("hostNetwork", (*mesh).testHostNetwork)
	m.step("inbound forbidden", (*mesh).testInboundForbidden)
}

// sortedLines makes a comparison independent of the order in which kube-proxy writes its chains.
func sortedLines(text string) []string { return slices.Sorted(strings.Lines(text)) }

// foreignRules returns the kubelet node's firewall rules and forwarding settings, without the gateway's own table.
func (m *mesh) foreignRules() []string {
	m.Helper()
	return sortedLines(inNetwork(m.tester, `{ iptables-save; ip6tables-save; } | sed -e '/^#/d' -e 's/ \[.*\]$//'
		nft --stateless list ruleset | sed '/^table inet tombolo-gw /,/^}/d'
		ip rule; grep . /proc/sys/net/ipv4/conf/all/* /proc/sys/net/ipv4/conf/default/*`))
}

// testGatewayFootprint checks what a gateway has and changes while it runs, and that it leaves nothing, also in place of a killed one.
func (m *mesh) testGatewayFootprint() {
	eventually(m.T, usual, "the rules of kube-proxy for all backends", func() error {
		rules := strings.Join(m.foreignRules(), "")
		for _, p := range []party{m.remote, m.natPod, m.natNeighbor, m.sshPod} {
			if !strings.Contains(rules, p.backend()) {
				return fmt.Errorf("no rule leads to %s", p.name)
			}
		}
		return nil
	})
	rules, pristine := m.foreignRules(), sortedLines(networkState(m.tester))
	m.startGateway()
	m.awaitPath(m.remote, m.natPod)
	must(m.T, (*m.gateway).Kill())
	m.startGateway()
	m.awaitPath(m.remote, m.natPod)
	if diff := cmp.Diff(rules, m.foreignRules()); diff != "" {
		m.Errorf("the node's rules (-before +with the gateway):\n%s", diff)
	}

	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", (*m.gateway).PID()))
	if err != nil || len(threads) == 0 {
		m.Fatalf("the gateway has the threads %v: %v", threads, err)
	}
	for _, thread := range threads {
		status, err := os.ReadFile(thread)
		must(m.T, err)
		for _, set := range []string{"CapPrm", "CapEff"} {
			if want := fmt.Sprintf("%s:\t%016x\n", set, 1<<unix.CAP_NET_ADMIN|1<<unix.CAP_NET_BIND_SERVICE); !strings.Contains(string(status), want) {
				m.Fatalf("%s lacks %q:\n%s", thread, want, status)
			}
		}
	}

	must(m.T, (*m.gateway).Stop(m.Context()))
	must(m.T, (*m.gateway).Err())
	if diff := cmp.Diff(pristine, sortedLines(networkState(m.tester))); diff != "" {
		m.Errorf("the node's network (-before +after the gateway):\n%s", diff)
	}
}

func (m *mesh) testRestarts() {
	m.awaitPath(m.remote, m.natPod)
	parties := []party{m.remote, m.natPod, m.natNeighbor, m.sshPod}
	var held []unchanged
	for _, p := range parties {
		held = append(held, m.at(p.site).hold(p.pod))
	}
	for _, signal := range []unix.Signal{unix.SIGTERM, unix.SIGKILL} {
		for _, tc := range []struct {
			name    string
			process **testbed.Process
			start   func(*mesh)
		}{
			{"gateway", m.gateway, (*mesh).startGateway},
			{"node nat", &m.nat.nodeProc, func(m *mesh) { m.nat.restartNode(m.T) }},
			{"node ssh", &m.ssh.nodeProc, func(m *mesh) { m.ssh.restartNode(m.T) }},
		} {
			m.step(tc.name+" "+unix.SignalName(signal), func(m *mesh) {
				begin := time.Now()
				if signal == unix.SIGTERM {
					must(m.T, (*tc.process).Stop(m.Context()))
				} else {
					must(m.T, (*tc.process).Kill())
				}
				tc.start(m)
				for _, path := range [][2]party{{m.remote, m.natPod}, {m.remote, m.sshPod}, {m.natPod, m.sshPod}, {m.sshPod, m.natPod}} {
					m.awaitSource(path[0], m.frontend(path[1].name), path[1])
				}
				took := time.Since(begin)
				if m.Logf("all paths worked %.1f s after the signal", took.Seconds()); took > resumeLimit {
					m.Errorf("traffic did not resume within %v", resumeLimit)
				}
			})
		}
	}
	for i, p := range parties {
		m.at(p.site).requireUnchanged(held[i])
	}
}

// rollingDeployment has one replica per node. As on any cluster, a terminating pod serves until the proxies have removed it.
func (m *mesh) rollingDeployment(name string) *appsv1.Deployment {
	pod := backendPod(m.tester, "", behind(name), grace(30), preStop("sleep 5"))
	pod.Spec.NodeSelector, pod.Spec.Tolerations = nil, nil
	pod.Spec.Containers[0].ReadinessProbe = &v1.Probe{
		PeriodSeconds: 1, ProbeHandler: v1.ProbeHandler{TCPSocket: &v1.TCPSocketAction{Port: intstr.FromInt32(backendPort)}},
	}
	pod.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{
		MaxSkew: 1, TopologyKey: v1.LabelHostname, WhenUnsatisfiable: v1.DoNotSchedule,
		LabelSelector: groupSelector(name), MatchLabelKeys: []string{appsv1.DefaultDeploymentUniqueLabelKey},
	}}
	return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: groupSelector(name),
		Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels}, Spec: pod.Spec},
	}}
}

// awaitReplicas waits until a Deployment has only its three current pods, on three nodes, and returns their sorted names.
func (m *mesh) awaitReplicas(name string) (pods []string) {
	m.Helper()
	m.kubectl("rollout", "status", "deployment", name)
	eventually(m.T, usual, "one pod of "+name+" per node", func() error {
		list, err := m.client().CoreV1().Pods(m.namespace).List(m.Context(), metav1.ListOptions{LabelSelector: name})
		if err != nil {
			return err
		}
		used := map[string]bool{}
		pods = nil
		for _, pod := range list.Items {
			pods, used[pod.Spec.NodeName] = append(pods, pod.Name), true
		}
		if len(pods) != 3 || len(used) != 3 {
			return fmt.Errorf("the pods %v are on the nodes %v", pods, used)
		}
		return nil
	})
	return pods
}

func (m *mesh) testRollingUpdate() {
	const name = "rolling"
	frontend := endpoint(createService(m.tester, name, name), servicePort)
	_, err := m.client().AppsV1().Deployments(m.namespace).Create(m.Context(), m.rollingDeployment(name), metav1.CreateOptions{})
	must(m.T, err)
	replicas := m.awaitReplicas(name)
	var clients []*v1.Pod
	for _, p := range []party{m.remote, m.natPod, m.sshPod} {
		m.awaitResponse(p, "name tcp "+frontend+" 60", strings.Join(replicas, " "))
		client := "steady-" + p.site.name
		clients = append(clients, m.create(m.at(p.site).pod(client, "exec "+netprobe+" steady "+frontend+" >>/marks/"+client)))
	}
	// awaitServed returns a client's responses once they include each replica.
	awaitServed := func(client *v1.Pod) (responses []string) {
		eventually(m.T, usual, "a response from each replica to "+client.Name, func() error {
			log, err := os.ReadFile(m.mark(client.Name))
			responses = slices.Collect(strings.Lines(string(log)))
			if err == nil && slices.ContainsFunc(replicas, func(pod string) bool { return !slices.Contains(responses, pod+"\n") }) {
				err = errNotYet
			}
			return err
		})
		return responses
	}
	for _, client := range clients {
		awaitServed(client)
	}

	m.kubectl("rollout", "restart", "deployment", name)
	old := replicas
	if replicas = m.awaitReplicas(name); slices.ContainsFunc(replicas, func(pod string) bool { return slices.Contains(old, pod) }) {
		m.Fatalf("the pods were %v and are %v", old, replicas)
	}
	for _, client := range clients {
		m.awaitLines(client.Name, m.lines(client.Name)+10) // a request that hangs must end first
		responses := awaitServed(client)
		m.Logf("%s made %d requests", client.Name, len(responses))
		if lost := slices.DeleteFunc(responses, func(line string) bool { return strings.HasPrefix(line, name) }); len(lost) > 0 {
			m.Errorf("%s lost %d requests:\n%s", client.Name, len(lost), strings.Join(lost, ""))
		}
		m.remove(client)
	}
	m.kubectl("delete", "deployment", name)
}

// testPodToPod connects to a pod on the kubelet node by an address that no headless Service lists.
func (m *mesh) testPodToPod() {
	direct := "connect " + m.remote.backend()
	must(m.T, m.checkFailure(m.natPod, direct, "timeout"))
	m.restartNodes("--pod-to-pod")
	late := m.party(m.site, m.create(backendPod(m.tester, "remote-late")))
	for _, from := range []party{m.natPod, m.sshPod} {
		for _, to := range []party{m.remote, late} {
			m.awaitResponse(from, "name tcp "+endpoint(to.ip, unlistedPort)+" 1", to.name)
			m.awaitResponse(from, "name udp "+to.backend()+" 1", to.name)
		}
	}
	m.awaitPath(m.remote, m.natPod)
	m.restartNodes("--pod-to-pod=false")
	m.awaitFailure(m.natPod, direct, "timeout")
}

// testHostNetwork checks that a hostNetwork pod has the cluster network only if the owners of the cluster and the host both opt in.
func (m *mesh) testHostNetwork() {
	const routing = "ip rule; ip -4 route show table all"
	pristine := inNetwork(m.at(m.nat), routing)
	for _, tc := range []struct{ cluster, host bool }{{true, false}, {true, true}, {false, true}, {false, false}} {
		m.step(fmt.Sprintf("cluster %t, host %t", tc.cluster, tc.host), func(m *mesh) {
			k := m.at(m.nat)
			m.writeHostPolicy(fmt.Sprintf("inbound: true, hostRoutes: %t", tc.host))
			m.nat.switchHost(m.T, m.env.binary)
			runNode(k, fmt.Sprintf("--host-network-routes=%t", tc.cluster))
			m.awaitPath(m.natPod, m.sshPod)
			// A pod keeps the resolv.conf that it started with.
			client := m.party(m.nat, m.create(k.pod(fmt.Sprintf("host-network-%t-%t", tc.cluster, tc.host), "exec sleep 1d", func(p *v1.Pod) {
				p.Spec.HostNetwork, p.Spec.DNSPolicy = true, v1.DNSClusterFirstWithHostNet
			})))
			client.ip = hostAddress(m.natPod)
			awaitInternet(k, client.pod, "www")
			if !tc.cluster || !tc.host {
				must(m.T, m.checkFailure(client, "connect "+m.frontend("single"), "timeout"))
				if diff := cmp.Diff(pristine, inNetwork(k, routing)); diff != "" {
					m.Errorf("the host's routing (-before +after):\n%s", diff)
				}
				return
			}
			for _, protocol := range bothProtocols() {
				m.awaitResponse(client, "name "+protocol+" single:80 1", m.remote.name)
				m.awaitResponse(client, "name "+protocol+" "+m.natPod.name+":80 1", m.natPod.name)
			}
			m.awaitPath(client, m.sshPod)
		})
	}
}
