// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestPoolUpgradesInBatches upgrades a pool of 20 slots, whose lowest four have hosts. A batch is half of the hosts, so the pause for
// the absence of most hosts does not protect it.
func TestPoolUpgradesInBatches(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	const name = "batches"
	from := require(t).ownSite(t, "batch-home")
	p, k := installHelmPool(t, from, name), on(t, from)
	p.Set = append(p.Set, "pools[0].size=20", "poolDefaults.resources.requests.cpu=10m")
	p.helm("upgrade", append(p.Args(), "--wait", "--timeout", helmTimeout)...)
	var last *site
	for i := range 4 {
		last = p.boot(fmt.Sprintf("batch-vm%d", i))
		must(t, p.join(last))
	}
	held := k.awaitPodReady(k.create(pinnedPod(k, "held", name+"-3")))
	containers := last.running(t, held.UID)
	readyNodes := func() string {
		p.kubectl("wait", "--for=condition=Ready", "node", "-l", "tombolo.dev/pool="+name, "--timeout", helmTimeout)
		return p.kubectl("get", "node", name+"-0", name+"-1", name+"-2", name+"-3", "-o", "jsonpath={.items[*].metadata.uid}")
	}
	nodes := readyNodes()

	p.requireUnavailable("the good upgrade", 2, func() {
		notes := p.helm("upgrade", append(p.Args(), "--set", "podAnnotations.release=good", "--wait", "--timeout", "6m")...)
		if !strings.Contains(notes, "--timeout 6m") {
			t.Errorf("the notes lack the timeout:\n%s", notes)
		}
	})

	p.balanceToFirstPod()
	lowerPods := func() string {
		return p.kubectl("get", "pod", p.object+"-0", p.object+"-1", "-o", "jsonpath={.items[*].metadata['uid','deletionTimestamp']}")
	}
	spared := lowerPods()
	// The pods of the bad release accept no connection from other pods, so their hosts appear to have vanished.
	bad := append(p.Args(), "--set", "pools[0].extraArgs={--pool-listen=127.0.0.1:8473}")
	p.requireUnavailable("the bad upgrade", 2, func() {
		p.helm("upgrade", bad...)
		p.awaitBlockedRollout(name + "-3")
		p.awaitBlockedRollout(name + "-2")
	})
	p.requireFailure("upgrade", slices.Concat(bad, []string{"--set", "podAnnotations.release=worse", "--wait", "--timeout", "30s"}))
	if updated := p.kubectl("get", "statefulset", p.object, "-o", "jsonpath={.status.updatedReplicas}"); updated != "2" {
		t.Errorf("the second bad upgrade replaced %s pods, want only the 2 that were not ready", updated)
	}

	p.requireUnavailable("the rollback", 2, func() {
		p.helm("rollback", p.Name, "3", "--namespace", p.Namespace, "--wait", "--timeout", "6m")
	})
	if lowerPods() != spared {
		t.Error("a bad upgrade replaced a pod below the first batch of hosts")
	}
	if readyNodes() != nodes {
		t.Error("a Node was replaced")
	}
	k.kubectl("wait", "--for=condition=Ready", "pod/"+held.Name, "--timeout", helmTimeout)
	if now := last.running(t, held.UID); len(now) != 1 || !maps.Equal(now, containers) {
		t.Errorf("the pod has the containers %v, and had %v", now, containers)
	}
}

// requireUnavailable checks the highest number of the pool's pods that are not ready at once during step.
func (p *helmPool) requireUnavailable(what string, want int32, step func()) {
	p.Helper()
	options := metav1.ListOptions{FieldSelector: "metadata.name=" + p.object}
	watcher, err := p.env.cluster.Client().AppsV1().StatefulSets(p.Namespace).Watch(p.Context(), options)
	must(p.T, err)
	defer watcher.Stop()
	peak := make(chan int32, 1)
	go func() { peak <- peakUnavailable(watcher) }()
	begin := time.Now()
	step()
	p.Logf("%s took %.0f s", what, time.Since(begin).Seconds())
	watcher.Stop()
	if got := <-peak; got != want {
		p.Errorf("during %s, up to %d pods were not ready, want %d", what, got, want)
	}
}

func peakUnavailable(watcher watch.Interface) (peak int32) {
	for event := range watcher.ResultChan() {
		if set, ok := event.Object.(*appsv1.StatefulSet); ok {
			peak = max(peak, *set.Spec.Replicas-set.Status.ReadyReplicas)
		}
	}
	return peak
}

// balanceToFirstPod sends all hosts through the pod of slot 0, so that no other host reaches its own pod by chance.
func (p *helmPool) balanceToFirstPod() {
	p.Helper()
	endpoint := p.env.newSite(p.endpoint.name + "-first")
	endpoint.listen = p.endpoint.listen
	_, err := p.env.cluster.Client().CoreV1().Services(p.Namespace).Create(p.Context(), &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: p.object + "-first-link"},
		Spec: v1.ServiceSpec{
			Selector: map[string]string{appsv1.StatefulSetPodNameLabel: p.object + "-0"},
			Ports:    []v1.ServicePort{{Port: 8470}},
		},
	}, metav1.CreateOptions{})
	must(p.T, err)
	p.stopBalancer()
	p.stopBalancer = p.balance(endpoint)
}

// awaitBlockedRollout waits until the pod of a node reports that it blocks the rollout, because several hosts have not returned.
func (p *helmPool) awaitBlockedRollout(node string) {
	p.Helper()
	options := metav1.ListOptions{FieldSelector: "reason=PoolRolloutBlocked,involvedObject.name=" + node}
	eventually(p.T, 2*usual, "the event PoolRolloutBlocked of "+node, func() error {
		events, err := p.env.cluster.Client().CoreV1().Events(metav1.NamespaceDefault).List(p.Context(), options)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(events.Items, func(e v1.Event) bool { return strings.Contains(e.Message, "has not returned") }) {
			return errNotYet
		}
		return nil
	})
}
