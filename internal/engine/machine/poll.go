// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

type pollResult struct {
	sent, received time.Time
	// sawTraffic is true if any data arrived from the host during the poll, even if unrelated to it.
	sawTraffic bool

	facts   reply[*host.Facts]
	version reply[*runtimeapi.VersionResponse]
	status  reply[*runtimeapi.StatusResponse]
	images  reply[[]*runtimeapi.Image]
}

// factsErr returns why the facts request failed, or nil if it succeeded or is still in flight.
func (a *pollResult) factsErr() error {
	if errors.Is(a.facts.err, context.DeadlineExceeded) {
		return fmt.Errorf("the host did not report machine info within %s", requestTimeout) // shown in the Ready condition
	}
	return a.facts.err
}

// linkErr returns nil if any request succeeded or any other data arrived: a busy host or a saturated link is slow, not down.
func (a *pollResult) linkErr() error {
	if succeededSince(a.facts, a.sent) || succeededSince(a.version, a.sent) || succeededSince(a.status, a.sent) {
		return nil
	}
	if a.facts.err == nil || errors.Is(a.facts.err, context.DeadlineExceeded) {
		if a.sawTraffic {
			return nil
		}
		return fmt.Errorf("the host did not respond within %s", pollTimeout)
	}
	return a.facts.err
}

func succeededSince[T any](r reply[T], since time.Time) bool {
	return r.done && r.err == nil && !r.received.Before(since)
}

// runtimeErr returns the runtime's error. A finished Status call, however slow, takes precedence over the Version call.
func (a *pollResult) runtimeErr() error {
	if a.status.done {
		return a.status.err
	}
	return a.version.err
}

// poll queries the host once, updates the state and signals Changes.
func (m *Monitor) poll(ctx context.Context) {
	a := m.query(ctx, m.imagesAt.IsZero() || m.opts.Clock.Since(m.imagesAt) >= imagesPeriod)
	if ctx.Err() != nil {
		return // errors caused by shutdown are not host failures
	}
	if a.images.done && a.images.err == nil {
		m.imagesAt = a.images.sent
	}
	m.updateHealth(&a)
	before, after := m.updateState(&a)
	m.report(before, after)
	wakeup.Send(m.changes)
}

// updateHealth records a poll's successes and failures. A link failure cancels the in-flight requests and is not counted
// against the runtime or the facts request.
func (m *Monitor) updateHealth(a *pollResult) {
	m.link = m.link.next(a.sent, a.received, a.linkErr())
	if m.link.failing() {
		m.facts.drop()
		m.status.drop()
		m.images.drop()
		return
	}
	if a.facts.done {
		m.factsHealth = m.factsHealth.next(a.facts.sent, a.facts.received, a.factsErr())
	}
	if err := a.runtimeErr(); err != nil || a.status.done {
		m.runtime = m.runtime.next(a.status.sent, a.received, err)
	}
}

// query sends all requests concurrently and waits up to pollTimeout for the responses.
func (m *Monitor) query(ctx context.Context, images bool) pollResult {
	a := pollResult{sent: m.opts.Clock.Now()}
	m.facts.begin(ctx, m.opts.Clock, &m.tasks)
	m.status.begin(ctx, m.opts.Clock, &m.tasks)
	if images {
		m.images.begin(ctx, m.opts.Clock, &m.tasks)
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	a.version.value, a.version.err = m.opts.Runtime.Version(ctx)
	a.version.done, a.version.received = true, m.opts.Clock.Now()
	a.facts, a.status, a.images = m.facts.await(ctx), m.status.await(ctx), m.images.await(ctx)
	a.received = m.opts.Clock.Now()
	a.sawTraffic = m.opts.LastSeen != nil && m.opts.LastSeen().After(a.sent)
	return a
}

// updateState merges a poll's responses into the state and returns the old and new states.
func (m *Monitor) updateState(a *pollResult) (before, after State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before = m.state
	s := &m.state
	if a.facts.done && a.facts.err == nil {
		s.Facts = a.facts.value
		m.measureClock(&a.facts)
	}
	m.offset = m.offset.next(a)
	if a.version.err == nil {
		s.Version = a.version.value
	}
	if a.status.done && a.status.err == nil {
		s.Runtime = a.status.value
	}
	if a.images.done && a.images.err == nil {
		s.Images = a.images.value
	}
	if s.Link = m.link.outage(); s.Link != nil {
		s.Link = new(m.withLinkError(*s.Link))
	}
	s.RuntimeDown, s.FactsDown = m.runtime.outage(), m.factsHealth.outage()
	s.Outdated = m.outdated()
	s.LastError = cmp.Or(a.factsErr(), a.runtimeErr())
	if err := cmp.Or(a.linkErr(), a.factsErr()); err != nil {
		s.LastError = m.withLinkError(Outage{Err: err}).Err
	}
	close(m.polled)
	m.polled = make(chan struct{})
	return before, m.state
}

func (m *Monitor) outdated() *Outage {
	if m.opts.Outdated == nil {
		return nil
	}
	since, err := m.opts.Outdated()
	if err == nil {
		return nil
	}
	return &Outage{Since: since, Err: err}
}

// withLinkError replaces the error of o with the connection's own, if there is one, and keeps the earlier start time: the
// connection notices a reset first, while a request notices dropped packets first.
func (m *Monitor) withLinkError(o Outage) Outage {
	if m.opts.Link == nil {
		return o
	}
	since, err := m.opts.Link()
	if err == nil {
		return o
	}
	if o.Since.Before(since) {
		since = o.Since
	}
	return Outage{Since: since, Err: err}
}

// report updates the metrics and logs each outage that began or ended.
func (m *Monitor) report(before, after State) {
	m.metrics.observe(after)
	switch {
	case before.Link == nil && after.Link != nil:
		m.opts.Logger.Warn("Host is not responding", "error", after.LinkError())
	case before.Link != nil && after.Link == nil:
		m.opts.Logger.Info("Host is responding again", "target", after.Target, "down_since", before.Link.Since)
	}
	switch {
	case before.RuntimeDown == nil && after.RuntimeDown != nil:
		m.opts.Logger.Warn("Container runtime is not responding", "error", after.RuntimeDown.Err)
	case before.RuntimeDown != nil && after.RuntimeDown == nil:
		m.opts.Logger.Info("Container runtime is responding again", "down_since", before.RuntimeDown.Since)
	}
	switch {
	case before.FactsDown == nil && after.FactsDown != nil:
		m.opts.Logger.Warn("Host is not reporting machine info", "error", after.FactsError())
	case before.FactsDown != nil && after.FactsDown == nil:
		m.opts.Logger.Info("Host is reporting machine info again", "down_since", before.FactsDown.Since)
	}
}
