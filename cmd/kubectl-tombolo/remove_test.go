// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

// removal is a cluster whose node burst-0 runs the pod web and a DaemonSet's pod.
type removal struct {
	*cluster
	// budget reports whether an eviction may proceed.
	budget func() bool
	// steps lists the evictions that succeeded, and the end of the claim.
	steps []string
	// podDown keeps the slot from being freed.
	podDown bool
}

func newRemoval(t *testing.T) *removal {
	r := &removal{cluster: newCluster(t), budget: func() bool { return true }}
	r.setClaim("first")
	r.add(poolNode("burst-0", v1.ConditionTrue), shopPod("web", "ReplicaSet"), shopPod("agent", "DaemonSet"))
	r.PrependReactor("create", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if !r.budget() {
			return true, nil, apierrors.NewTooManyRequests("the budget allows no disruption", 0)
		}
		name := action.(clienttesting.CreateAction).GetObject().(*policyv1.Eviction).Name
		r.steps = append(r.steps, "evict "+name)
		return true, nil, r.Tracker().Delete(action.GetResource(), "shop", name)
	})
	r.PrependReactor("update", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
		lease := action.(clienttesting.UpdateAction).GetObject().(*coordinationv1.Lease)
		if !strings.Contains(lease.Annotations[claimAnnotation], "revoked") {
			t.Errorf("the Lease was updated without freeing the claim: %v", lease.Annotations)
		}
		if r.steps = append(r.steps, "free"); r.podDown {
			return false, nil, nil
		}
		r.setClaim("")
		return true, lease, nil
	})
	return r
}

// shopPod returns a pod, which has no controller if the kind is empty.
func shopPod(name, controllerKind string) *v1.Pod {
	pod := &v1.Pod{Namespace: "shop", Name: name}
	if controllerKind != "" {
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: controllerKind, Controller: new(true)}}
	}
	return pod
}

func (r *removal) expectSteps(want ...string) {
	r.t.Helper()
	if !slices.Equal(r.steps, want) {
		r.t.Errorf("the steps are %q, want %q", r.steps, want)
	}
}

func TestRemoveWaitsForBudgetThenFrees(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, attempts := newRemoval(t), 0
		r.budget = func() bool { attempts++; return attempts > 30 }
		r.run("remove", "node/burst-0").expect(0, "cordoned", "waiting for shop/web", "node burst-0 removed", "sudo /usr/local/bin/tombolo host uninstall")
		r.expectSteps("evict web", "evict agent", "free")
	})
}

func TestRemoveFreesBlockedNodeOnlyWithForce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRemoval(t)
		r.budget = func() bool { return false }
		r.run("remove", "burst-0").expect(exitFailure, "not drained within 5m0s", "shop/web", "--force", "kubectl uncordon burst-0")
		r.expectSteps()
		// The pool would undo a cordon that has an annotation.
		if node, err := r.CoreV1().Nodes().Get(t.Context(), "burst-0", metav1.GetOptions{}); err != nil || !node.Spec.Unschedulable || len(node.Annotations) > 0 {
			t.Errorf("the Node is %v: %v", node, err)
		}
		r.run("remove", "burst-0", "--force", "--timeout", "0s").expect(0, "node burst-0 removed")
		r.expectSteps("free")
	})
}

func TestRemoveTerminatesDaemonsBeyondTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRemoval(t)
		r.run("remove", "burst-0", "--timeout", "1s").expect(0, "waiting for shop/agent")
		r.expectSteps("evict web", "evict agent", "free")
	})
}

func TestRemoveSparesNextHostOfSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, replaced := newRemoval(t), false
		r.budget = func() (allowed bool) {
			r.setClaim("second")
			allowed, replaced = replaced, true
			return allowed
		}
		r.run("remove", "burst-0").expect(0)
		r.expectSteps()
	})
}

func TestRemoveReportsSlotThatIsNotFreed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRemoval(t)
		r.podDown = true
		for range 2 {
			r.run("remove", "burst-0").expect(exitFailure, "is freed", "kubectl -n tombolo logs shore-burst-0")
		}
		r.expectSteps("evict web", "evict agent", "free")
	})
}

func TestRemoveFreesHostWithoutNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRemoval(t)
		must(t, r.CoreV1().Nodes().Delete(t.Context(), "burst-0", metav1.DeleteOptions{}))
		r.run("remove", "burst-0").expect(0, "node burst-0 removed")
		r.expectSteps("evict web", "free")
	})
}

func TestRemoveRejectsOtherNodes(t *testing.T) {
	c := newCluster(t)
	c.addPool(spot)
	c.setClaim("first")
	c.add(&v1.Node{Name: "burst-0"}, poolNode("burst-1", v1.ConditionTrue))
	c.run("remove", "burst-0", "--force").expect(exitFailure, "does not belong to a pool")
	c.run("remove", "burst-1").expect(exitFailure, "no host of pool burst is node burst-1")
	c.run("remove", "burst-1", "--pool", spot.Name).expect(exitFailure, "check --namespace and --pool")
	c.run("remove", "worker").expect(exitFailure, "node worker does not exist")
	c.expectNoChange()
}
