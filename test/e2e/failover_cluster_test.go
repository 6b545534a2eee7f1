// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	failoverNodePort = 30470
	// Selectors of the release's pods.
	failoverNodePods   = "app.kubernetes.io/name=tombolo"
	failoverController = "app.kubernetes.io/component=failover"

	// failoverValues is formatted with the NodePort, and ends within the entry of the named node.
	failoverValues = `image: {tag: ` + imageVersion + `, pullPolicy: Never}
logLevel: 2
gateway: {enabled: true}
pools:
  - {name: pool, size: 1, service: {type: NodePort, nodePort: %d}}
nodes:
  - name: named
`
)

// A failoverCluster has two workers, and a release with two hosts. Its tester is that of the survivor, which runs the other end of the
// hosts' traffic.
type failoverCluster struct {
	*tester
	survivor, victim *nodes.Ordinary
	victimSite       *site
	release          chart.Release
	hosts            []failoverHost
	// flows are the marks to which netprobe pulse writes.
	flows []string
}

type failoverHost struct {
	*tester
	workload unchanged
}

func (c *failoverCluster) part(t *testing.T) *failoverCluster {
	part := *c
	part.tester = c.tester.part(t)
	return &part
}

func startFailoverCluster(t *testing.T) *failoverCluster {
	t.Helper()
	c := startTwoWorkers(t)
	c.create(backendPod(c.tester, "far", behind("far"), reserveCPU))
	createService(c.tester, "far", "far")
	named := isolatedSite(t, c.tester, "named", func(s *site) { s.bare, s.bootstrap = true, false })
	c.install(named.site)
	c.startTraffic(named)
	c.startTraffic(c.joinPool())
	return c
}

// startTwoWorkers returns a failoverCluster without a release. Both workers have Tombolo's image.
func startTwoWorkers(t *testing.T, kubeletArgs ...string) *failoverCluster {
	t.Helper()
	e := ownNetworkEnvironment(t, testbed.Options{})
	workers, err := nodes.StartWorkers(t.Context(), e.cluster, kubeletArgs...)
	must(t, err)
	c := &failoverCluster{tester: startBackends(t, e, workers[0].Host), survivor: workers[0], victim: workers[1]}
	c.victimSite = &site{env: e, name: c.victim.Name(), host: c.victim.Host}
	must(t, c.victimSite.attach())
	t.Cleanup(func() { must(t, c.victimSite.close()) })

	archive := filepath.Join(t.TempDir(), "tombolo.tar")
	must(t, images.WriteFile(archive, images.Tombolo(e.binary, imageVersion)))
	var logs sync.WaitGroup
	t.Cleanup(logs.Wait)
	for _, worker := range workers {
		must(t, worker.Host.ImportImages(t.Context(), archive))
		logs.Go(func() { wait.Until(worker.KeepPodLogs, time.Second, t.Context().Done()) })
	}
	return c
}

// install starts the release's pods on the victim.
func (c *failoverCluster) install(named *site) {
	c.Helper()
	secret, link := linkValues(c.T, named)
	c.kubectl(append([]string{"create", "secret", "generic", linkSecret}, secret...)...)
	values := filepath.Join(c.TempDir(), "values.yaml")
	must(c.T, os.WriteFile(values, []byte(fmt.Sprintf(failoverValues, failoverNodePort)+link), 0o600))
	c.release = chart.Release{Chart: "../../charts/tombolo", Name: "tombolo", Namespace: c.namespace, Values: []string{values}}
	c.kubectl("cordon", c.survivor.Name())
	r := &release{T: c.T, Release: c.release, env: c.env}
	r.helm("install", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
}

// joinPool joins a host through a load balancer in front of both workers. The host has the name of its Node.
func (c *failoverCluster) joinPool() *tester {
	c.Helper()
	cluster := c.env.cluster
	balancer, err := fleet.NewNodePortBalancer(c.Context(), cluster.Address(), failoverNodePort,
		c.survivor.Host.Address(), c.victim.Host.Address())
	must(c.T, err)
	c.Cleanup(balancer.Close)
	s := &site{env: c.env, name: "pool-0", reverse: true, joins: true, listen: int(netip.MustParseAddrPort(balancer.Address()).Port())}
	s.closeAfter(c.T)
	s.host, err = cluster.AddHost(c.Context(), s.name, testbed.HostOptions{Bare: true, Isolated: true})
	must(c.T, err)
	must(c.T, s.attach())
	printed := c.kubectl("exec", "statefulset/tombolo-pool", "--", "tombolo", "token", "create", "--endpoint", balancer.Address())
	must(c.T, joinHost(c.Context(), s, strings.Trim(fleet.PrintedToken.FindString(printed), "'")))
	must(c.T, s.startHost())
	return &tester{T: c.T, site: s, namespace: c.namespace, dir: c.dir}
}

// startTraffic starts a host's workload, which calls a Service on the survivor and is called from there through its own Service.
func (c *failoverCluster) startTraffic(host *tester) {
	c.Helper()
	pulse := func(flow, ip string) string {
		c.flows = append(c.flows, flow)
		return fmt.Sprintf("exec %s pulse %s >>/marks/%s", netprobe, endpoint(ip, servicePort), flow)
	}
	name := "on-" + host.name
	workload := backendPod(host, name, behind(name))
	workload.Spec.Tolerations = []v1.Toleration{{Key: "virtual-kubelet.io/provider", Operator: v1.TolerationOpExists}}
	workload.Spec.Containers = append(workload.Spec.Containers, shell("client", pulse("from-"+host.name, clusterIP(host, "far"))))
	reserveCPU(workload)
	c.create(c.pod("to-"+host.name, pulse("to-"+host.name, createService(host, name, name)), everywhere, reserveCPU))
	c.hosts = append(c.hosts, failoverHost{tester: host, workload: host.hold(host.create(workload))})
}

// reserveCPU keeps a busy machine from stalling a pod for seconds, which would count as lost requests.
func reserveCPU(pod *v1.Pod) {
	for i := range pod.Spec.Containers {
		pod.Spec.Containers[i].Resources.Requests = v1.ResourceList{v1.ResourceCPU: resource.MustParse("200m")}
	}
}

func (c *failoverCluster) releasePods(selector string) []v1.Pod {
	c.Helper()
	pods, err := c.client().CoreV1().Pods(c.namespace).List(c.Context(), metav1.ListOptions{LabelSelector: selector})
	must(c.T, err)
	return pods.Items
}

func isReadyOn(pod v1.Pod, worker *nodes.Ordinary) bool {
	return pod.Spec.NodeName == worker.Name() && pod.DeletionTimestamp == nil && ready(&pod) == nil
}

// gatherOnVictim drains the survivor of the release's pods, and returns the node pods. If all is true, the survivor stays cordoned.
// Otherwise a failover pod must return to it.
func (c *failoverCluster) gatherOnVictim(all bool) []v1.Pod {
	c.Helper()
	must(c.T, c.survivor.Drain(c.Context(), "app.kubernetes.io/instance="+c.release.Name))
	pods := c.awaitNodePodsOn(c.victim)
	if !all {
		c.uncordon(c.survivor)
	}
	c.awaitSteadyTraffic(pulseWindow)
	return pods
}

// uncordon also waits until a failover pod has moved to the worker, as one does whenever both share a machine.
func (c *failoverCluster) uncordon(worker *nodes.Ordinary) {
	c.Helper()
	must(c.T, worker.Uncordon(c.Context()))
	eventually(c.T, usual, "a failover pod on "+worker.Name(), func() error {
		if !slices.ContainsFunc(c.releasePods(failoverController), func(pod v1.Pod) bool { return isReadyOn(pod, worker) }) {
			return errNotYet
		}
		return nil
	})
}

// awaitNodePodsOn waits until each host has one node pod, which is ready on the worker.
func (c *failoverCluster) awaitNodePodsOn(worker *nodes.Ordinary) (pods []v1.Pod) {
	c.Helper()
	eventually(c.T, readyTimeout, "ready node pods on "+worker.Name(), func() (err error) {
		pods = c.releasePods(failoverNodePods)
		if len(pods) != len(c.hosts) {
			err = fmt.Errorf("there are %d pods", len(pods))
		}
		for _, pod := range pods {
			if !isReadyOn(pod, worker) {
				err = errors.Join(err, fmt.Errorf("pod %s is %s on %q", pod.Name, pod.Status.Phase, pod.Spec.NodeName))
			}
		}
		return err
	})
	return pods
}

// awaitUnknownVictim returns when the victim's Node turned Unknown, rounded down to a second.
func (c *failoverCluster) awaitUnknownVictim() (since time.Time) {
	c.Helper()
	eventually(c.T, usual, "an Unknown worker", func() error {
		condition, err := c.victimSite.readyCondition(c.Context())
		if err == nil && condition.Status != v1.ConditionUnknown {
			return errNotYet
		}
		since = condition.LastTransitionTime.Time
		return err
	})
	return since
}

// awaitReturnOfVictim waits until the victim is Ready and has stopped its old pods.
func (c *failoverCluster) awaitReturnOfVictim(old []v1.Pod) {
	c.Helper()
	eventually(c.T, usual, "the return of the worker", func() error {
		for _, pod := range old {
			running, err := c.victim.Host.Crictl(c.Context(), "ps", "--quiet", "--label", "io.kubernetes.pod.uid="+string(pod.UID))
			if err != nil || running != "" {
				return errors.Join(err, fmt.Errorf("the old pod %s still runs", pod.Name))
			}
		}
		return nodes.CheckReady(c.Context(), c.env.cluster, c.victim.Name())
	})
}

// awaitHeartbeats waits until every Node has renewed its Lease.
func (c *failoverCluster) awaitHeartbeats() {
	c.Helper()
	begin := time.Now()
	for _, name := range []string{c.survivor.Name(), c.victim.Name(), c.hosts[0].name, c.hosts[1].name} {
		eventually(c.T, usual, "a heartbeat of "+name, func() error {
			lease, err := c.client().CoordinationV1().Leases(v1.NamespaceNodeLease).Get(c.Context(), name, metav1.GetOptions{})
			if err == nil && lease.Spec.RenewTime.Time.Before(begin) {
				return errNotYet
			}
			return err
		})
	}
}
