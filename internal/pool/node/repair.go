// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/tombolo-dev/tombolo/internal/pool/drain"
	"github.com/tombolo-dev/tombolo/internal/pool/store"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// repairer restores what the Secret and the slot's Lease lose.
type repairer struct {
	*env
	slot   *slotState
	issuer *issuer
	moves  *moves
	// leaseChanged signals that the slot's Lease may need a repair.
	leaseChanged chan struct{}
}

// keepRepairing restores what the Secret and the slot's Lease lose, until ctx is canceled.
func (r *repairer) keepRepairing(ctx context.Context) {
	for {
		var err error
		select {
		case <-ctx.Done():
			return
		case <-r.leaseChanged:
			err = r.slot.refresh(ctx) // the next poll retries
		case <-r.view.secretDamaged:
			r.retry(ctx, "repair the pool's Secret", func(ctx context.Context) error { return r.o.Store.UpdateSecret(ctx, r.repairSecret) })
		}
		if err != nil && ctx.Err() == nil {
			r.rejectLog.Warn("Failed to read the slot", "node", r.node.name, "error", err)
		}
	}
}

// leaseSource copies the Leases to the view.
func (r *repairer) leaseSource() *source {
	name := r.o.Store.SecretName()
	leases := r.o.Watcher.CoordinationV1().Leases(name.Namespace)
	parse := func(all ...*coordinationv1.Lease) (slots []store.Slot) {
		for _, lease := range all {
			if index, ok := store.IndexOf(name.Name, lease.Name); ok {
				slots = append(slots, store.ParseSlot(index, lease))
			}
		}
		return slots
	}
	observe := func(all bool, slots []store.Slot) {
		r.view.setSlots(all, slots...)
		if slices.ContainsFunc(slots, func(slot store.Slot) bool { return slot.Index == r.o.Slot && r.slot.isOutdated(slot) }) {
			wakeup.Send(r.leaseChanged)
		}
	}
	return &source{
		env:      r.env,
		resource: "leases",
		example:  &coordinationv1.Lease{},
		watched:  &r.view.leasesWatched,
		list: func(ctx context.Context) (runtime.Object, error) {
			return r.o.Store.Client().CoordinationV1().Leases(name.Namespace).List(ctx, metav1.ListOptions{})
		},
		watch:        leases.Watch,
		watchTimeout: leaseWatchTimeout,
		sink: typedwatch.Store[*coordinationv1.Lease]{
			What:   "the pool's Leases",
			OnList: func(all []*coordinationv1.Lease) { observe(true, parse(all...)) },
			OnPut:  func(lease *coordinationv1.Lease) { observe(false, parse(lease)) },
			OnDelete: func(lease *coordinationv1.Lease) {
				if index, ok := store.IndexOf(name.Name, lease.Name); ok {
					r.view.deleteSlot(index)
				}
				if lease.Name == store.NodeName(name.Name, r.o.Slot) {
					wakeup.Send(r.leaseChanged)
				}
			},
		},
	}
}

// secretSource copies the tokens and the record of freed claims to the view.
func (r *repairer) secretSource() *source {
	name := r.o.Store.SecretName()
	observe := func(secret *v1.Secret) {
		if secret.Name != name.Name {
			return
		}
		if err := r.observe(secret); err != nil {
			r.rejectLog.Warn("Failed to read the pool's Secret", "error", err)
		}
		r.view.setTokens(store.TokensOf(secret))
	}
	return &source{
		env:      r.env,
		resource: "secrets",
		example:  &v1.Secret{},
		watched:  &r.view.secretWatched,
		// RBAC allows no list of Secrets. A list without a resource version makes the watch start with the current Secret.
		list: func(ctx context.Context) (runtime.Object, error) {
			secret, err := r.o.Store.ReadSecret(ctx)
			if apierrors.IsNotFound(err) {
				return &v1.SecretList{}, nil
			}
			if err != nil {
				return nil, err
			}
			return &v1.SecretList{Items: []v1.Secret{*secret}}, nil
		},
		watch: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			options.FieldSelector = fields.OneTermEqualSelector("metadata.name", name.Name).String()
			return r.o.Watcher.CoreV1().Secrets(name.Namespace).Watch(ctx, options)
		},
		sink: typedwatch.Store[*v1.Secret]{
			What: "the pool's Secret",
			OnList: func(all []*v1.Secret) {
				if len(all) == 0 {
					r.view.setTokens(nil)
					return
				}
				observe(all[0])
			},
			OnPut: observe,
			OnDelete: func(secret *v1.Secret) {
				if secret.Name == name.Name {
					r.view.setTokens(nil)
				}
			},
		},
	}
}

// readSecret brings the view's copy of the record of freed claims up to date.
func (r *repairer) readSecret(ctx context.Context) error {
	secret, err := r.o.Store.ReadSecret(ctx)
	if err != nil {
		return err
	}
	return r.observe(secret)
}

// observe takes over the CAs, the freed claims and the withdrawals in a version of the Secret, and requests a repair if that version lacks
// something.
func (r *repairer) observe(secret *v1.Secret) error {
	r.view.setShape(secret)
	if err := r.o.Store.CheckVersion(secret); err != nil {
		return err
	}
	if err := r.observeCAs(secret); err != nil {
		return err
	}
	stored, err := store.FreedClaimsOf(secret)
	r.view.remember(stored)
	r.view.rememberWithdrawals(secret, r.o.Clock.Now())
	if changed, _ := r.repairSecret(secret.DeepCopy()); changed { // it fails only where FreedClaimsOf does
		wakeup.Send(r.view.secretDamaged)
	}
	return err
}

func (r *repairer) observeCAs(secret *v1.Secret) error {
	if len(secret.Data) == 0 {
		return nil
	}
	stored, err := r.o.Store.TrustOf(secret)
	if err != nil {
		return err
	}
	changed, err := r.issuer.adopt(stored)
	if changed {
		trust := r.issuer.current.Load()
		r.o.Logger.Info("The pool's CAs have changed", "ca", store.IDOf(trust.CA), "not_after", trust.CA.Certificate().NotAfter,
			"next_ca", store.IDOf(trust.Next), "moving", trust.Moving)
		r.moves.followCAs()
	}
	return err
}

// repairSecret adds the CAs, the freed claims and the withdrawals that this pod knows, and extends a CA that is due. It restores no token,
// because an edit of the Secret deletes one without a record.
func (r *repairer) repairSecret(secret *v1.Secret) (changed bool, _ error) {
	trust := r.issuer.current.Load().Trust
	if len(secret.Data) > 0 {
		stored, err := r.o.Store.TrustOf(secret)
		if err != nil {
			return false, nil //nolint:nilerr // observe reports a damaged Secret, which only a person can restore
		}
		var related bool
		if trust, related = trust.Merge(stored); !related {
			return false, nil
		}
	}
	trust, err := trust.Extended(r.o.Clock.Now())
	if err != nil {
		return false, err
	}
	changed = trust.WriteTo(secret)
	freed, err := store.AddFreedClaims(secret, r.view.freedClaims())
	if err != nil {
		return changed, err
	}
	withdrawn, err := store.AddWithdrawals(secret, r.view.withdrawn())
	return changed || freed || withdrawn, err
}

// inspectFreeSlot handles a Node that exists although the slot has no claim. If the Node has pods or a protecting annotation, comes from
// a backup, or the pool is persistent, a placeholder reserves the slot until the host returns or the slot is freed. Otherwise the Node is
// removed, so that the next host inherits nothing.
func (r *repairer) inspectFreeSlot(ctx context.Context) error {
	if r.slot.claim() != nil {
		return nil
	}
	existing, err := r.node.get(ctx)
	if err != nil {
		return err
	}
	pods, err := r.node.drainer().Pods(ctx)
	if err != nil {
		return err
	}
	if existing == nil && len(pods) == 0 { // the usual case saves a second list, whose cost can grow with the cluster's pods
		return r.node.removeLease(ctx)
	}
	keep := existing != nil && (r.persistent() || isFromBackup(existing) || store.ProtectingAnnotation(existing) != "")
	if !keep && !slices.ContainsFunc(pods, func(pod *v1.Pod) bool { return !drain.IsTerminal(pod) }) {
		return r.node.remove(ctx)
	}
	r.o.Logger.Warn("The slot has a Node but no claim; reserving it for its host", "node", r.node.name)
	return r.slot.refreshWith(ctx, func(slot *store.Slot) bool {
		if !slot.Phase().Vacant() {
			return false
		}
		slot.Claim = r.placeholder(r.o.Slot)
		return true
	})
}

// inspectFreedSlot handles a Node that a restore of etcd has brought back while its slot was being freed. Pods without a Node are no sign of
// a restore here, because a controller recreates a pod whose template has a nodeName at once.
func (r *repairer) inspectFreedSlot(ctx context.Context) error {
	existing, err := r.node.get(ctx)
	if err != nil || existing == nil {
		return err
	}
	return r.inspectFreeSlot(ctx)
}

// isFromBackup reports whether an administrator has created the Node for a host that is to return, as docs/backup.md describes. A node
// process always reports a capacity.
func isFromBackup(existing *v1.Node) bool { return len(existing.Status.Capacity) == 0 }
