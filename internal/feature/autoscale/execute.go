// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/containerd/errdefs"
	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/selfshutdown"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/discovery"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

// execute performs the effects of a stored plan, and returns the outcomes of its driver calls.
func (s *scaler) execute(ctx context.Context, o observation, p plan) map[string]result {
	var group errgroup.Group
	group.SetLimit(maxCalls)
	var mu sync.Mutex
	results := map[string]result{}
	run := func(name string, effect func() (result, error)) {
		group.Go(func() error {
			outcome, err := effect()
			s.warn(ctx, err)
			mu.Lock()
			defer mu.Unlock()
			results[name] = outcome
			return nil
		})
	}
	s.warn(ctx, s.scaleSlots(ctx, o, p))
	// The deadline for creating machines counts from the decision, however late its execution is, because the stored records assume that no
	// machine appears much later than DriverTimeout after it.
	creating, cancel := context.WithTimeout(ctx, s.DriverTimeout+listLag/4-s.Clock.Since(o.now))
	defer cancel()
	for _, name := range p.create {
		run(name, func() (result, error) { return s.create(creating, o, name) })
	}
	s.executeDrains(ctx, p)
	for _, name := range p.remove {
		run(name, func() (result, error) { return s.remove(ctx, name, o.members[name]) })
	}
	for _, name := range p.fence {
		run(name, func() (result, error) { return s.deleteMachine(ctx, name), nil })
	}
	for _, name := range p.free {
		s.warn(ctx, s.freeSlots(ctx, name, o.members[name]))
	}
	for _, slot := range p.reuse {
		s.warn(ctx, s.allowReuse(ctx, slot))
	}
	s.warn(ctx, s.parkSlots(ctx, o, p))
	s.warn(ctx, s.recordProtections(ctx, p))
	if p.stalled {
		s.reportStalledSlot(ctx, p.state.Slots.Starting)
	}
	_ = group.Wait() // no goroutine of the group returns an error
	return results
}

func (s *scaler) create(ctx context.Context, o observation, name string) (_ result, err error) {
	var at endpoint.Endpoint
	if s.Endpoint == "" {
		at, err = discovery.Endpoint(ctx, s.Client, s.Secret)
	} else {
		at, err = endpoint.Parse(s.Endpoint)
	}
	if err != nil {
		return createFailed, fmt.Errorf("preparing machine %s: %w", name, err)
	}
	token := poolstore.Token{ID: s.tokenID(name), Expires: o.now.Add(s.JoinTimeout), Limit: &poolstore.TokenLimit{Uses: 1, Machine: name}}
	s.writing.Lock()
	invitation, err := s.store.Invite(ctx, token, at, s.InstallFlags...)
	s.writing.Unlock()
	if err != nil {
		return createFailed, fmt.Errorf("creating the token of machine %s: %w", name, err)
	}
	userData := invitation.UserData(selfshutdown.Commands(s.ShutdownAfter)...)
	if !s.recordCall(ctx, verbCreate, s.driver.Create(ctx, name, userData)) {
		return createFailed, nil
	}
	return created, nil
}

// remove revokes a machine's join token and frees its pool slots. Only after that has succeeded does it call the driver's delete.
func (s *scaler) remove(ctx context.Context, name string, view member) (result, error) {
	if err := s.freeSlots(ctx, name, view); err != nil {
		return 0, fmt.Errorf("freeing the slot of machine %s: %w", name, err)
	}
	return s.deleteMachine(ctx, name), nil
}

func (s *scaler) deleteMachine(ctx context.Context, name string) result {
	if !s.recordCall(ctx, verbDelete, s.driver.Delete(ctx, name)) {
		return deleteFailed
	}
	return deleted
}

func (s *scaler) freeSlots(ctx context.Context, name string, view member) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if view.token { // the join token is deleted first, so that the host cannot join again
		if err := s.store.DeleteToken(ctx, s.tokenID(name)); err != nil && !errdefs.IsNotFound(err) {
			return err
		}
	}
	for _, c := range view.claims {
		reason := poolstore.ReasonLeft
		if view.absent {
			reason = poolstore.ReasonAbsent
		}
		if err := s.store.Free(ctx, c.slot, c.id, reason); err != nil {
			return err
		}
	}
	return nil
}

func (s *scaler) allowReuse(ctx context.Context, slot int) error {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	return s.store.AllowReuse(ctx, slot)
}

// recordCall counts a driver call in the metrics, records an event if it failed, and reports whether it succeeded.
func (s *scaler) recordCall(ctx context.Context, verb string, err error) bool {
	s.metrics.driverCalls.WithLabelValues(verb).Inc()
	if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		s.metrics.driverErrors.WithLabelValues(verb).Inc()
		s.events.notify(notice{v1.EventTypeWarning, "DriverFailed", err.Error()})
	}
	return err == nil
}

// warn reports an error unless the autoscaler is stopping. err may be nil.
func (s *scaler) warn(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.events.notify(notice{v1.EventTypeWarning, "ScalingFailed", err.Error()})
	}
}
