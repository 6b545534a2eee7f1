// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// failoverLimit is the time from a worker's Node turning Unknown until the hosts' traffic must be back.
	failoverLimit = 20 * time.Second
	// controlPlaneOutage exceeds the controller manager's default grace period of 50 s.
	controlPlaneOutage = time.Minute
)

// A workerFault takes a worker away from the cluster.
type workerFault struct {
	begin, end func(context.Context) error
	// takesAllPods leaves no failover pod on the other worker.
	takesAllPods bool
	// sparesAPIAccess lets the old node processes learn that their pods are gone.
	sparesAPIAccess bool
}

// TestFailoverWithHelm takes away the worker that runs the node pods of a pool of one and of a named node. Three of the four Nodes are
// then not ready, so Kubernetes itself evicts nothing. The test is not parallel, because it measures time.
func TestFailoverWithHelm(t *testing.T) {
	testbed.Long(t)
	c := startFailoverCluster(t)
	victim := c.victim
	partition := func(p nodes.Partition) func(context.Context) error {
		return func(ctx context.Context) error { return victim.Partition(ctx, p) }
	}
	t.Run("power loss", func(t *testing.T) {
		c := c.part(t)
		// In a zone of their own, as in a cloud, the workers get the taint that replaces the failover pods.
		c.kubectl("label", "node", nodes.Worker, nodes.SecondWorker, v1.LabelTopologyZone+"=a")
		defer c.kubectl("label", "node", nodes.Worker, nodes.SecondWorker, v1.LabelTopologyZone+"-")
		c.failOver(workerFault{begin: victim.PowerOff, end: victim.PowerOn, takesAllPods: true})
	})
	t.Run("partition from the API server", func(t *testing.T) {
		c.part(t).failOver(workerFault{begin: partition(nodes.FromAPIServer), end: victim.Reconnect})
	})
	t.Run("partition from the hosts", func(t *testing.T) {
		c.part(t).failOver(workerFault{begin: partition(nodes.ExceptPodsToAPIServer), end: victim.Reconnect, sparesAPIAccess: true})
	})
	t.Run("stopped kubelet", func(t *testing.T) {
		c.part(t).failOver(workerFault{begin: victim.StopKubelet, end: victim.StartKubelet, sparesAPIAccess: true})
	})
	t.Run("control plane outage", func(t *testing.T) { c.part(t).loseControlPlane() })
}

// failOver follows the release through a fault of the victim and through its return.
func (c *failoverCluster) failOver(fault workerFault) {
	old := c.gatherOnVictim(fault.takesAllPods)
	changes := c.watchAnnotations()
	begin := time.Now()
	var unknown time.Time
	var successors []v1.Pod
	c.during(fault, func() {
		must(c.T, c.survivor.Uncordon(c.Context()))
		unknown = c.awaitUnknownVictim()
		c.Logf("the fault began at %s, and the Node was Unknown %.0f s later", begin.Format(time.TimeOnly), unknown.Sub(begin).Seconds())
		successors = c.awaitNodePodsOn(c.survivor)
		c.Logf("the new pods were ready %.1f s after that", time.Since(unknown).Seconds())
		c.awaitSteadyTraffic(failoverLimit)
		if fault.sparesAPIAccess {
			c.requireExited(old)
		}
		changes.requireAtMost(c.T, 1)
	})
	c.awaitReturnOfVictim(old)
	c.awaitSteadyTraffic(pulseWindow)

	for _, flow := range c.flows {
		gap := c.trafficGapSince(flow, begin)
		if gap.lost == 0 {
			c.Logf("%s: no request was lost", flow)
			continue
		}
		back := gap.to.Sub(unknown)
		c.Logf("%s: back %.1f s after the Node turned Unknown; %s", flow, back.Seconds(), gap)
		if back > failoverLimit {
			c.Errorf("%s: the limit is %s", flow, failoverLimit)
		}
	}
	changes.requireAtMost(c.T, 0)
	c.requireUndisturbed(successors)
	c.requireFailoverEvents(old)
}

// during ends the fault even if check fails, so that the next subtest has two workers.
func (c *failoverCluster) during(fault workerFault, check func()) {
	must(c.T, fault.begin(c.Context()))
	defer func() {
		c.Logf("the fault ends at %s", time.Now().Format(time.TimeOnly))
		must(c.T, fault.end(c.Context()))
	}()
	check()
}

// loseControlPlane lets every Lease expire, which is no evidence against any worker.
func (c *failoverCluster) loseControlPlane() {
	pods := c.gatherOnVictim(false)
	changes := c.watchAnnotations()
	begin := time.Now()
	must(c.T, c.env.cluster.KillAPIServer())
	time.Sleep(controlPlaneOutage)
	must(c.T, c.env.cluster.StartAPIServer(c.Context()))
	c.awaitHeartbeats()
	c.awaitSteadyTraffic(failoverLimit)

	c.Logf("the outage began at %s", begin.Format(time.TimeOnly))
	for _, flow := range c.flows {
		if gap := c.trafficGapSince(flow, begin); gap.lost > 0 {
			c.Errorf("%s: %s", flow, gap)
		}
	}
	changes.requireAtMost(c.T, 0)
	c.requireUndisturbed(pods)
}

// requireUndisturbed checks that the node pods and the workloads have kept their containers, and that the workloads resolve names.
func (c *failoverCluster) requireUndisturbed(nodePods []v1.Pod) {
	c.Helper()
	identify := func(pods []v1.Pod) (text string) {
		for _, pod := range pods {
			text += fmt.Sprintln(pod.Name, pod.UID, pod.DeletionTimestamp)
			for _, status := range pod.Status.ContainerStatuses {
				text += fmt.Sprintln(status.ContainerID)
			}
		}
		return text
	}
	if was, is := identify(nodePods), identify(c.releasePods(failoverNodePods)); was != is {
		c.Errorf("the node pods have changed from\n%sto\n%s", was, is)
	}
	for _, host := range c.hosts {
		k := host.part(c.T)
		k.requireUnchanged(host.workload)
		awaitProbe(k, host.workload.pod, "name tcp single:80 1", "remote-0")
	}
}

// requireExited checks that the containers of the victim's pods have ended, although its kubelet does not know of their deletion.
func (c *failoverCluster) requireExited(pods []v1.Pod) {
	c.Helper()
	for _, pod := range pods {
		if id := c.victimSite.running(c.T, pod.UID)["node"]; pod.Status.ContainerStatuses[0].ContainerID == "containerd://"+id {
			c.Errorf("the process of the deleted pod %s still runs", pod.Name)
		}
	}
}

// requireFailoverEvents checks that an event records the deletion of each pod.
func (c *failoverCluster) requireFailoverEvents(pods []v1.Pod) {
	c.Helper()
	for _, pod := range pods {
		selector := "--field-selector=reason=FailedOver,involvedObject.uid=" + string(pod.UID)
		if c.kubectl("get", "events", "--all-namespaces", selector, "--output=name") == "" {
			c.Errorf("pod %s has no event FailedOver", pod.Name)
		}
	}
}
