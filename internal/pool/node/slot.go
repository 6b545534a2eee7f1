// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/sync/semaphore"

	"github.com/tombolo-dev/tombolo/internal/pool/store"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// How often a Member reads its Lease. A host's connection and the watch trigger a read too, so a free slot rarely polls.
const (
	freePeriod    = time.Minute
	claimedPeriod = 10 * time.Second
)

// slotState is what a pod knows about its own slot and that slot's host. All its reads and writes of the slot's Lease pass through it.
type slotState struct {
	*env
	// changed signals that current or the slot's volume has changed.
	changed chan struct{}
	// published is true once the slot may be claimed.
	published atomic.Bool
	// wiped is true from when the Lease is found missing or blank until the slot's Node is inspected. The slot may have had a claim.
	wiped atomic.Bool
	// report is nil until this process has polled for the host.
	report atomic.Pointer[store.Report]
	// acceptor is nil until the pod accepts connections.
	acceptor atomic.Pointer[acceptor]

	moves *moves

	// refreshing orders the reads of the slot. Unlike a mutex, it lets a caller give up at its deadline.
	refreshing *semaphore.Weighted

	mu      sync.Mutex
	current *store.Claim // as last read; never modified
	last    store.Slot
	// notAfter is the latest expiry of the current claim's certificates. seen is true if its host has authenticated since the last poll.
	notAfter time.Time
	seen     bool
}

// claim returns the slot's claim as last read, or nil.
func (s *slotState) claim() *store.Claim {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// lastRead returns the slot as last read.
func (s *slotState) lastRead() store.Slot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

func (s *slotState) connected() bool {
	acceptor := s.acceptor.Load()
	return acceptor != nil && acceptor.Connected()
}

// ensureLease creates the slot's Lease if it is missing. The new Lease is lost state like any other, and ends no claim.
func (s *slotState) ensureLease(ctx context.Context) error {
	if _, err := s.o.Store.Slot(ctx, s.o.Slot); !errdefs.IsNotFound(err) {
		return err
	}
	if err := s.o.Store.CreateSlot(ctx, s.o.Pool, s.o.Slot, s.o.Clock.Since(s.started)); err != nil {
		return err
	}
	s.o.Logger.Info("Created the slot's missing Lease", "node", s.node.name)
	s.wiped.Store(true)
	wakeup.Send(s.changed)
	return nil
}

// refresh reads the slot's claim, and restores what the Lease has lost.
func (s *slotState) refresh(ctx context.Context) error {
	return s.refreshWith(ctx, func(*store.Slot) bool { return false })
}

// refreshWith is refresh with a further change to the slot, which returns true if it changed anything.
func (s *slotState) refreshWith(ctx context.Context, change func(*store.Slot) bool) error {
	if err := s.refreshing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.refreshing.Release(1)
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	var now store.Slot
	var wasBlank bool
	update := func(slot *store.Slot) bool {
		wasBlank = slot.Address == ""
		reconciled, changed := s.reconcile(slot), change(slot)
		now = slot.WithoutLease()
		return reconciled || changed
	}
	err := s.o.Store.UpdateSlot(ctx, s.o.Slot, update)
	if errdefs.IsNotFound(err) {
		if err = s.ensureLease(ctx); err == nil {
			err = s.o.Store.UpdateSlot(ctx, s.o.Slot, update)
		}
	}
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Volume != s.last.Volume {
		wakeup.Send(s.changed)
	}
	// A restore of etcd can bring back a Node together with a Lease that no pod had inspected yet.
	if wasBlank && s.last.Address != "" && now.Claim == nil {
		s.wiped.Store(true)
		wakeup.Send(s.changed)
	}
	s.last = now
	claim := now.Claim
	if claim == nil && s.current == nil || now.Phase().Active() && s.current.Active(claim.ID) {
		return nil
	}
	s.current, s.notAfter = claim, time.Time{}
	wakeup.Send(s.changed)
	return nil
}

// isOutdated reports whether the slot lacks this pod's address, claim or Move, or another process has recorded a volume or a machine.
func (s *slotState) isOutdated(slot store.Slot) bool {
	held := s.claim()
	return s.published.Load() && slot.Address != s.o.PeerAddress || held != nil && !slot.Claim.Active(held.ID) ||
		slot.Volume != s.lastRead().Volume || slot.Move != s.lastRead().Move || slot.Machine != s.lastRead().Machine
}

// reconcile corrects a slot that was just read with what this pod knows, and reports whether that changed it.
func (s *slotState) reconcile(slot *store.Slot) (changed bool) {
	stored := *slot
	s.reconcileClaim(slot)
	if s.published.Load() {
		slot.Address = s.o.PeerAddress
	}
	if own := s.report.Load(); own != nil {
		slot.SetReport(*own)
	} else if inherited := slot.Report(); inherited.Presence == store.Overdue {
		inherited.Presence = store.Absent // the count of an earlier process has ended
		slot.SetReport(inherited)
	}
	s.moves.reconcile(slot, s.lastRead().Move)
	return !reflect.DeepEqual(stored, *slot)
}

// reconcileClaim restores the claim that the Lease has lost, and ends one that it should no longer have.
func (s *slotState) reconcileClaim(slot *store.Slot) {
	if slot.Phase() == store.PhaseFreeing {
		s.view.remember(store.OfClaim(s.o.Slot, slot.Claim, slot.Claim.Freed))
	}
	if slot.Predecessor != nil {
		s.view.remember(store.OfClaim(s.o.Slot, slot.Predecessor, store.ReasonReplaced))
	}
	held := s.applyRecord(s.claim())
	if held != nil && held.Freed == "" && !slot.Claim.Continues(held.ID) {
		s.o.Logger.Warn("Restoring the claim that the slot's Lease has lost", "node", s.node.name, "hostname", held.Hostname)
		if other := slot.Claim; other != nil && other.Joined.After(held.Joined) {
			// That host joined in the gap, and has never had a pod. The record lets it join again.
			s.view.remember(store.OfClaim(s.o.Slot, &store.Claim{ID: other.ID, Joined: held.Joined}, store.ReasonRevoked))
			wakeup.Send(s.view.secretDamaged)
		}
		slot.Claim, slot.AwaitedClaim = held, s.lastRead().AwaitedClaim
	}
	if held != nil && slot.Claim.Active(held.ID) { // a restored Lease must neither repeat nor skip the deletion of the former pods
		slot.Predecessor = s.lastRead().Predecessor
	}
	slot.Claim = s.applyRecord(slot.Claim)
	if c := slot.Claim; slot.Phase() == store.PhaseFreeing && c.Freed == store.ReasonReplaced {
		s.o.Logger.Warn("The slot's claim has been replaced; reserving the slot for the new machine", "node", s.node.name, "hostname", c.Hostname)
		slot.Claim = s.placeholder(s.o.Slot)
	}
	// A restored Lease can hold a freed claim that the record has dropped.
	if c := slot.Claim; slot.Phase().Active() && !held.Active(c.ID) && c.Joined.Before(s.view.freedClaims().Slots[s.o.Slot].Dropped) {
		s.o.Logger.Warn("The slot's claim is older than the record of freed claims; reserving the slot", "node", s.node.name, "hostname", c.Hostname)
		slot.Claim = s.placeholder(s.o.Slot)
	}
}

// applyRecord returns claim, marked as freed if the record says so. claim may be nil.
func (s *slotState) applyRecord(claim *store.Claim) *store.Claim {
	if claim == nil || claim.Freed != "" {
		return claim
	}
	marked, known := *claim, s.view.freedClaims()
	marked.Freed = known.Slots[s.o.Slot].Reason(claim.ID, claim.Joined)
	if marked.Freed == "" && (claim.Joined.Before(known.All) || slices.Contains(known.Tokens, claim.Token)) {
		marked.Freed = store.ReasonRevoked
	}
	return &marked
}

// placeholder returns a claim that reserves a slot for its unknown host.
func (e *env) placeholder(index int) *store.Claim {
	joined := e.view.freedClaims().JoinTime(index, e.o.Clock.Now())
	return &store.Claim{Version: store.FormatVersion, ID: rand.Text(), Node: store.NodeName(e.o.Pool, index), Joined: joined, Lost: true}
}

// free ends a claim and notifies runSlot.
func (s *slotState) free(ctx context.Context, claimID, reason string) error {
	if err := s.o.Store.Free(ctx, s.o.Slot, claimID, reason); err != nil {
		return err
	}
	return s.refresh(ctx)
}

// pollResult is the outcome of one poll.
type pollResult int

const (
	interrupted pollResult = iota
	read
	unreadable
)

// poll reads the slot after period. It returns early if the claim changes or ctx is canceled.
func (s *slotState) poll(ctx context.Context, period time.Duration) pollResult {
	timer := s.o.Clock.NewTimer(period)
	defer timer.Stop()
	select {
	case <-timer.C():
	case <-s.changed:
		return interrupted
	case <-ctx.Done():
		return interrupted
	}
	if err := s.refresh(ctx); err != nil {
		if ctx.Err() == nil {
			s.rejectLog.Warn("Failed to read the slot", "node", s.node.name, "error", err)
		}
		return unreadable
	}
	return read
}

// accepted reports whether a claim is active. If so, it records that its host is present and holds cert.
func (s *slotState) accepted(claimID string, cert *x509.Certificate) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.current.Active(claimID) {
		return false
	}
	s.seen = true
	if cert.NotAfter.After(s.notAfter) {
		s.notAfter = cert.NotAfter
	}
	return true
}

// until returns when the last certificate of an active claim expires.
func (s *slotState) until(claimID string) (time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.current.Active(claimID) {
		return time.Time{}, errRevoked
	}
	return s.notAfter, nil
}

func (s *slotState) takeSeen() (seen bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	seen, s.seen = s.seen, false
	return seen
}

// publishReport writes a change to the Lease, where the other pods count it. Every later read of the slot repeats a failed write.
func (s *slotState) publishReport(ctx context.Context, now store.Report) {
	old := s.report.Swap(&now)
	if old == nil || *old != now {
		_ = s.refresh(ctx)
	}
}
