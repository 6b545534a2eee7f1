// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/link"
	"github.com/tombolo-dev/tombolo/internal/link/join"
	"github.com/tombolo-dev/tombolo/internal/pool/store"
)

// withPod connects a new host to slot 0, and binds a pod to its Node.
func (p *testPool) withPod() *link.Certificates {
	host := p.join(0)
	p.attach(host, 0)
	p.must(p.api.Tracker().Add(podOn("burst-0", "db")))
	return host
}

func (p *testPool) deleteLease(index int) {
	p.must(p.api.CoordinationV1().Leases("ns").Delete(p.t.Context(), store.NodeName("state", index), metav1.DeleteOptions{}))
}

// replaceLease recreates a slot's Lease with these annotations.
func (p *testPool) replaceLease(index int, annotations map[string]string) {
	p.deleteLease(index)
	p.must(p.api.Tracker().Add(&coordinationv1.Lease{
		Namespace: "ns", Name: store.NodeName("state", index), ResourceVersion: "1000", Annotations: annotations}))
}

// whileStopped calls do between two pods of a slot.
func (p *testPool) whileStopped(index int, do func()) {
	p.members[index].stop()
	do()
	p.members[index] = p.start(index)
	p.published()
}

func (p *testPool) loseClaimAndPod() { p.whileStopped(0, func() { p.replaceLease(0, nil) }) }

func (p *testPool) revoke(index int) {
	p.must(p.store.Free(p.t.Context(), index, p.slot(index).Claim.ID, store.ReasonRevoked))
	p.must(p.members[index].slot.refresh(p.t.Context()))
	p.eventually("the slot is free", func() bool { return p.members[index].slot.claim() == nil })
}

func (p *testPool) secretData() map[string][]byte {
	secret, err := p.store.ReadSecret(p.t.Context())
	p.must(err)
	return secret.Data
}

func (p *testPool) setSecretData(data map[string][]byte) {
	p.must(p.store.UpdateSecret(p.t.Context(), func(s *v1.Secret) (bool, error) { s.Data = data; return true, nil }))
}

func (p *testPool) requireBack(host *link.Certificates) {
	p.t.Helper()
	p.attach(host, 0)
	if claim := p.slot(0).Claim; claim == nil || claim.Lost || claim.Token != p.token.ID || !p.exists("pods", "app", "db") || !p.exists("nodes", "", "burst-0") {
		p.t.Errorf("the pod or the Node is gone, or the claim is wrong: %+v", claim)
	}
}

func (p *testPool) requireRevoked(host *link.Certificates) {
	p.t.Helper()
	if _, err := host.Renew(p.t.Context(), p.members[0].address, nil, "burst-0"); !errors.Is(err, join.ErrRevoked) || p.connect(host, 0) != nil {
		p.t.Errorf("the host is not revoked: %v", err)
	}
}

// requireWaiting checks that a host is rejected in a way that leaves its pods alone.
func (p *testPool) requireWaiting(host *link.Certificates, node, reason string) {
	p.t.Helper()
	_, err := host.Renew(p.t.Context(), p.members[0].address, nil, node)
	if err == nil || errors.Is(err, join.ErrRevoked) || !strings.Contains(err.Error(), reason) {
		p.t.Errorf("got %v, want a rejection with %q that is not a revocation", err, reason)
	}
}

func TestRunningPodRestoresALostSlotClaim(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	before := p.slot(0)
	p.replaceLease(0, nil)
	p.published().requireBack(host)
	if after := p.slot(0).Claim; after.ID != before.Claim.ID || after.Hostname != "vm" || p.members[0].runs.Load() != 1 {
		t.Errorf("claim = %+v after %d runs of the node", after, p.members[0].runs.Load())
	}
}

func TestJoinBeforeClaimRestoreDoesNotDisplaceTheHolder(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	other, err := json.Marshal(store.Claim{Version: store.FormatVersion, ID: "other", Joined: p.clock.Now().Add(time.Minute)})
	p.must(err)
	p.replaceLease(0, map[string]string{annotationClaim: string(other)})
	p.published().requireBack(host)
	p.eventually("the other claim is recorded as freed", func() bool { return strings.Contains(string(p.secretData()[keyFreedClaims]), "other") })
}

func TestSlotWithPodsIsReservedForItsHost(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	p.loseClaimAndPod()
	p.requireRefused(p.request(), "full")
	p.requireBack(host)
}

func TestRunningPodReservesAFreeSlotWhoseNodeARestoreBringsBack(t *testing.T) {
	p := newTestPool(t, 1).published()
	p.must(p.members[0].slot.refresh(t.Context()))
	p.must(p.api.Tracker().Add(registeredNode(0)))
	p.must(p.api.Tracker().Add(podOn("burst-0", "db")))
	restored := p.lease(0)
	restored.Annotations = nil
	_, err := p.api.CoordinationV1().Leases("ns").Update(t.Context(), restored, metav1.UpdateOptions{})
	p.must(err)
	p.eventually("the slot is reserved", func() bool { return p.slot(0).Phase() == store.PhaseLost })
	p.requireRefused(p.request(), "full")
}

// addWhileFreeing revokes slot 0, and adds objects between the deletion of its Node and the clearing of its claim.
func (p *testPool) addWhileFreeing(objects ...runtime.Object) {
	var add sync.Once
	p.intercept("list", "persistentvolumes", func(clienttesting.Action) (handled bool, _ runtime.Object, err error) {
		add.Do(func() {
			for _, object := range objects {
				err = errors.Join(err, p.api.Tracker().Add(object))
			}
		})
		return err != nil, nil, err
	})
	p.must(p.store.Free(p.t.Context(), 0, p.slot(0).Claim.ID, store.ReasonRevoked))
}

func TestNodeThatARestoreBringsBackWhileItsSlotIsFreedIsNotInherited(t *testing.T) {
	p := newTestPool(t, 1).published()
	p.withPod()
	p.addWhileFreeing(registeredNode(0), podOn("burst-0", "db"))
	p.eventually("the slot is reserved", func() bool { return p.slot(0).Phase() == store.PhaseLost })
	p.requireRefused(p.request(), "full")
}

func TestPodThatIsRecreatedWhileItsSlotIsFreedDoesNotReserveIt(t *testing.T) {
	p := newTestPool(t, 1).published()
	p.withPod()
	p.addWhileFreeing(podOn("burst-0", "db"))
	p.eventually("the slot is free", func() bool { return p.slot(0).Claim == nil })
	p.polls(2) // the first read may still be part of freeing the slot
	p.requireJoinAs("burst-0")
}

func TestFreeingAReservedSlotRevokesItsHost(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	p.clock.Step(time.Second)
	p.loseClaimAndPod()
	p.revoke(0)
	p.requireRevoked(host)
	if p.exists("pods", "app", "db") {
		t.Error("the pod remains")
	}
}

func TestRevocationCoversMissingSlotClaims(t *testing.T) {
	for _, c := range []struct{ all, restoredLater bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		p := newTestPool(t, 1).published()
		host, token, lease := p.withPod(), p.token.ID, p.lease(0).Annotations
		if c.all {
			token = ""
		}
		p.clock.Step(time.Second)
		if c.restoredLater {
			p.whileStopped(0, func() {
				p.replaceLease(0, nil)
				p.must(p.store.RevokeMissing(t.Context(), token))
				p.replaceLease(0, lease)
			})
		} else {
			p.loseClaimAndPod()
			p.must(p.store.RevokeMissing(t.Context(), token))
		}
		p.requireRevoked(host)
	}
}

func TestRevokedHostStaysRevoked(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	lease, secret := p.lease(0).Annotations, p.secretData()
	p.revoke(0)
	for what, data := range map[string]map[string][]byte{"restored": secret, "emptied": nil} {
		p.setSecretData(data)
		p.eventually("the "+what+" Secret is repaired", func() bool { return strings.Contains(string(p.secretData()[keyFreedClaims]), store.ReasonRevoked) })
	}
	p.loseClaimAndPod()
	p.requireRevoked(host)
	p.whileStopped(0, func() { p.replaceLease(0, lease) })
	p.requireRevoked(host)
}

func TestHostOfARemovedSlotIsRevokedOnlyByARecord(t *testing.T) {
	p := newTestPool(t, 2).published()
	p.join(0)
	host := p.join(0)
	claim := p.slot(1).Claim
	p.members[1].stop()
	p.deleteLease(1)
	p.eventually("the watch has the deletion", func() bool { _, exists := p.members[0].view.route(1); return !exists })
	p.requireWaiting(host, "burst-1", "the slot has no Lease")
	p.must(p.store.Record(t.Context(), store.OfClaim(1, claim, store.ReasonRevoked)))
	if p.connect(host, 0) != nil {
		t.Error("the host was accepted")
	}
}

func TestHostWaitsForASlotThatAnotherHostHasTaken(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.join(0)
	p.loseClaimAndPod()
	p.join(0)
	p.requireWaiting(host, "burst-0", "another host holds it")
	p.revoke(0)
	p.attach(host, 0)
}

// overflowRecord lets other hosts join slot 0 and be freed, until the record has dropped the claims before theirs.
func (p *testPool) overflowRecord() {
	for range freedPerSlot + 1 {
		p.clock.Step(time.Second)
		p.join(0)
		p.revoke(0)
	}
}

func TestFreedClaimsOfOtherHostsDoNotRevokeAWaitingHost(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.join(0)
	p.loseClaimAndPod()
	p.overflowRecord()
	p.requireWaiting(host, "burst-0", "older than the record of freed claims")
}

func TestRevokedHostCannotReturnAfterItsFreedClaimIsDropped(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.withPod()
	lease := p.lease(0).Annotations
	p.revoke(0)
	p.overflowRecord()
	p.requireWaiting(host, "burst-0", "older than the record of freed claims")

	p.must(p.api.Tracker().Add(podOn("burst-0", "db")))
	p.whileStopped(0, func() { p.replaceLease(0, lease) })
	p.requireWaiting(host, "burst-0", "older than the record of freed claims")
	if claim := p.slot(0).Claim; !claim.Lost || claim.Freed != "" || !p.exists("pods", "app", "db") {
		t.Errorf("the restored claim was not replaced by a placeholder that keeps the pods: %+v", claim)
	}
}

func TestHostWhoseClaimPredatesTheRecordCannotReturn(t *testing.T) {
	p := newTestPool(t, 1).published()
	host := p.join(0)
	p.must(p.store.Record(t.Context(), store.OfSlot(0, store.FreedInSlot{Since: p.clock.Now().Add(time.Second)})))
	p.loseClaimAndPod()
	p.requireWaiting(host, "burst-0", "before the pool was upgraded")
}

func TestNodeWithoutPodsOutlastsItsLostClaim(t *testing.T) {
	for name, keep := range map[string]func(*testPool){
		"protected":     func(p *testPool) { p.setProtectingAnnotation(true) },
		"from a backup": func(p *testPool) { p.editNode(func(node *v1.Node) { node.Status.Capacity = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newTestPool(t, 1).published()
			host := p.join(0)
			p.attach(host, 0)
			p.editNode(func(node *v1.Node) { node.Labels["location"] = "berlin" })
			keep(p)
			p.loseClaimAndPod()
			if claim := p.slot(0).Claim; claim == nil || !claim.Lost {
				t.Errorf("the slot is not reserved: %+v", claim)
			}
			p.attach(host, 0)
			if got := p.firstNode().Labels; got["location"] != "berlin" {
				t.Errorf("the Node has lost its label: %v", got)
			}
		})
	}
}

func TestClockThatStepsBackBeforeARevocationRevokesNoLaterHost(t *testing.T) {
	for name, revoke := range map[string]func(*testPool){
		"of a reserved slot": func(p *testPool) {
			p.must(p.store.Record(p.t.Context(), store.OfClaim(0, p.members[0].placeholder(0), store.ReasonRevoked)))
		},
		"of all hosts": func(p *testPool) { p.must(p.store.RevokeMissing(p.t.Context(), "")) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newTestPool(t, 1).published()
			revoke(p)
			p.clock.Step(time.Minute)
			host := p.withPod()
			p.clock.SetTime(p.clock.Now().Add(-time.Hour))
			p.loseClaimAndPod()
			if claim := p.slot(0).Claim; claim == nil || claim.Freed != "" {
				t.Fatalf("the slot is not reserved: %+v", claim)
			}
			p.requireBack(host)
			p.whileStopped(0, func() {})
			p.requireBack(host)
		})
	}
}

func TestMissingClaimIsRevokedAfterTheClockHasSteppedBack(t *testing.T) {
	p := newTestPool(t, 1).published()
	p.must(p.store.Record(t.Context(), store.OfClaim(0, p.members[0].placeholder(0), store.ReasonRevoked)))
	p.clock.Step(time.Minute)
	host := p.join(0)
	claimID := p.slot(0).Claim.ID
	p.loseClaimAndPod()
	p.clock.SetTime(p.clock.Now().Add(-time.Hour))
	p.must(p.store.Free(t.Context(), 0, claimID, store.ReasonRevoked))
	p.clock.Step(time.Hour)
	p.requireRevoked(host)
}

func TestSlotWhoseLeaseIsLostWhileItIsFreedAdmitsANewHost(t *testing.T) {
	p := newTestPool(t, 1).published()
	p.withPod()
	p.createsLeases.Store(true)
	p.whileStopped(0, func() { p.noWatch.Store(true) }) // a new list reports no deletion, as after a restore of etcd
	p.published()
	p.intercept("delete", "nodes", func(clienttesting.Action) (bool, runtime.Object, error) {
		return false, nil, p.api.Tracker().Delete(coordinationv1.SchemeGroupVersion.WithResource("leases"), "ns", store.NodeName("state", 0))
	})
	p.must(p.store.Free(t.Context(), 0, p.slot(0).Claim.ID, store.ReasonRevoked))
	p.advance("the slot is free", func() bool {
		slot, err := p.store.Slot(t.Context(), 0)
		return err == nil && slot.Phase() == store.PhaseFree
	})
}
