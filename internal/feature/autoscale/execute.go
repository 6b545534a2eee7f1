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

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/decide"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/selfshutdown"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/discovery"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

// execute performs the effects of a stored plan, and returns the outcomes of its driver calls.
func (s *scaler) execute(ctx context.Context, o decide.Observation, p decide.Plan) map[string]decide.Result {
	var group errgroup.Group
	group.SetLimit(maxCalls)
	var mu sync.Mutex
	results := map[string]decide.Result{}
	run := func(name string, effect func() (decide.Result, error)) {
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
	creating, cancel := context.WithTimeout(ctx, s.DriverTimeout+state.ListLag/4-s.Clock.Since(o.Now))
	defer cancel()
	for _, name := range p.Create {
		run(name, func() (decide.Result, error) { return s.create(creating, o, name) })
	}
	s.executeDrains(ctx, p)
	for _, name := range p.Remove {
		run(name, func() (decide.Result, error) { return s.remove(ctx, name, o.Members[name]) })
	}
	for _, name := range p.Fence {
		run(name, func() (decide.Result, error) { return s.deleteMachine(ctx, name), nil })
	}
	for _, name := range p.Free {
		s.warn(ctx, s.freeSlots(ctx, name, o.Members[name]))
	}
	for _, slot := range p.Reuse {
		s.warn(ctx, s.allowReuse(ctx, slot))
	}
	s.warn(ctx, s.parkSlots(ctx, o, p))
	s.warn(ctx, s.recordProtections(ctx, p))
	if p.Stalled {
		s.reportStalledSlot(ctx, p.State.Slots.Starting)
	}
	_ = group.Wait() // no goroutine of the group returns an error
	return results
}

func (s *scaler) create(ctx context.Context, o decide.Observation, name string) (_ decide.Result, err error) {
	var at endpoint.Endpoint
	if s.Endpoint == "" {
		at, err = discovery.Endpoint(ctx, s.Client, s.Secret)
	} else {
		at, err = endpoint.Parse(s.Endpoint)
	}
	if err != nil {
		return decide.CreateFailed, fmt.Errorf("preparing machine %s: %w", name, err)
	}
	token := poolstore.Token{ID: s.tokenID(name), Expires: o.Now.Add(s.JoinTimeout), Limit: &poolstore.TokenLimit{Uses: 1, Machine: name}}
	s.writing.Lock()
	invitation, err := s.store.Invite(ctx, token, at, s.InstallFlags...)
	s.writing.Unlock()
	if err != nil {
		return decide.CreateFailed, fmt.Errorf("creating the token of machine %s: %w", name, err)
	}
	userData := invitation.LimitedUserData(selfshutdown.Commands(s.ShutdownAfter)...)
	if !s.recordCall(ctx, verbCreate, s.driver.Create(ctx, name, userData)) {
		return decide.CreateFailed, nil
	}
	return decide.Created, nil
}

// remove revokes a machine's join token and frees its pool slots. Only after that has succeeded does it call the driver's delete.
func (s *scaler) remove(ctx context.Context, name string, view decide.Member) (decide.Result, error) {
	if err := s.freeSlots(ctx, name, view); err != nil {
		return 0, fmt.Errorf("freeing the slot of machine %s: %w", name, err)
	}
	return s.deleteMachine(ctx, name), nil
}

func (s *scaler) deleteMachine(ctx context.Context, name string) decide.Result {
	if !s.recordCall(ctx, verbDelete, s.driver.Delete(ctx, name)) {
		return decide.DeleteFailed
	}
	return decide.Deleted
}

func (s *scaler) freeSlots(ctx context.Context, name string, view decide.Member) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if view.Token { // the join token is deleted first, so that the host cannot join again
		if err := s.store.DeleteToken(ctx, s.tokenID(name)); err != nil && !errdefs.IsNotFound(err) {
			return err
		}
	}
	for _, c := range view.Claims {
		reason := poolstore.ReasonLeft
		if view.Absent {
			reason = poolstore.ReasonAbsent
		}
		if err := s.store.Free(ctx, c.Slot, c.ID, reason); err != nil {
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
		s.events.notify(v1.EventTypeWarning, "DriverFailed", err.Error())
	}
	return err == nil
}

// warn reports an error unless the autoscaler is stopping. err may be nil.
func (s *scaler) warn(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.events.notify(v1.EventTypeWarning, "ScalingFailed", err.Error())
	}
}
