// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// These values match the kubelet's generic PLEG.
const (
	// relistPeriod is the time from the end of one relist to the start of the next.
	relistPeriod = time.Second
	// relistThreshold is how long the runtime may go unobserved before Healthy returns an error.
	relistThreshold = 3 * time.Minute
	// eventCapacity is the size of the event buffer. Events that do not fit are dropped and counted.
	eventCapacity = 1000
)

const (
	// inspectTimeout bounds one pod inspection. It is generous because a slow inspection does not delay other pods. The
	// kubelet, which inspects serially, allows two minutes per call.
	inspectTimeout = 30 * time.Second
	// inspectParallel is the number of inspection slots. An inspection that takes longer than slowAfter releases its slot.
	inspectParallel = 16
	slowAfter       = time.Second
	// callsParallel limits the concurrent runtime calls of one inspection.
	callsParallel = 8
)

// Runtime is the read-only part of CRI that the PLEG uses. Lists contain only this node's objects, and only one pod's if uid is set.
type Runtime interface {
	ListSandboxes(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, error)
	ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error)
	SandboxStatus(ctx context.Context, id string) (*runtimeapi.PodSandboxStatus, error)
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
}

// EventType is the kind of a pod lifecycle event.
type EventType int

// Event types. Sandboxes produce the same events as containers, with the sandbox ID. PodSync has no ID and only requests a sync.
const (
	ContainerStarted EventType = iota
	ContainerDied
	ContainerRemoved
	PodSync
)

// String returns the kubelet's name of the type.
func (t EventType) String() string {
	return [...]string{"ContainerStarted", "ContainerDied", "ContainerRemoved", "PodSync"}[t]
}

// Event is a pod lifecycle event.
type Event struct {
	UID         types.UID
	Type        EventType
	ContainerID string
}

// PodRecord summarizes a pod as last listed.
type PodRecord struct {
	UID       types.UID
	Name      string
	Namespace string
	// Running is true if a sandbox is ready, or a container is running or in an unknown state.
	Running bool
	// Static is true for a static pod.
	Static bool
}

// Options configure New. Runtime, Batches, Clock and Logger are required.
type Options struct {
	Runtime Runtime
	Batches batch.Calls
	// Watcher reports pod changes, so that an idle link carries no relists. If it is nil or failing, the PLEG polls. Labels must
	// select the same sandboxes and containers that Runtime lists.
	Watcher host.PodWatcher
	Labels  map[string]string
	Clock   clock.WithTicker
	Logger  *slog.Logger
	// DigestPeriod defaults to DefaultDigestPeriod.
	DigestPeriod time.Duration
	// Registerer may be nil.
	Registerer prometheus.Registerer
}

// PLEG observes the runtime. Create it with New and start it with Run.
type PLEG struct {
	o       Options
	cache   *cache
	events  chan Event
	offers  chan offer
	metrics *metrics

	mu          sync.Mutex
	requests    map[types.UID]time.Time          // pods to relist, with the time that the list must be newer than
	forced      sets.Set[types.UID]              // requested pods to inspect even if the list shows no change
	held, ended sets.Set[types.UID]              // see Hold and MarkStopped
	delayed     map[types.UID]*delayedInspection // pods with a killed container
	pods        map[types.UID]PodRecord          // each pod as last listed
	listedAt    time.Time                        // start of the last complete list; zero before the first
	seenAt      time.Time                        // start of the latest list, or arrival of the latest matching digest
	wake        chan struct{}                    // signals new requests or a released hold
	observed    chan struct{}                    // closed after the first complete list
}

// New returns a PLEG that has not observed anything yet.
func New(o Options) *PLEG {
	o.DigestPeriod = cmp.Or(max(o.DigestPeriod, 0), DefaultDigestPeriod)
	return &PLEG{
		o:        o,
		cache:    newCache(),
		events:   make(chan Event, eventCapacity),
		offers:   make(chan offer),
		metrics:  newMetrics(o.Registerer),
		requests: map[types.UID]time.Time{}, forced: sets.New[types.UID](), held: sets.New[types.UID](), ended: sets.New[types.UID](),
		delayed:  map[types.UID]*delayedInspection{},
		pods:     map[types.UID]PodRecord{},
		wake:     make(chan struct{}, 1),
		observed: make(chan struct{}),
	}
}

// Run observes the runtime until ctx is canceled, and returns after all its goroutines have exited. It must be called only once.
func (p *PLEG) Run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	l := newLoop(p)
	defer l.tasks.Wait()
	defer cancel()
	l.run(ctx)
}

// Events returns the event channel, which has a single reader and is never closed. Events are dropped when the buffer is full, so
// the reader must also resync each pod periodically.
func (p *PLEG) Events() <-chan Event { return p.events }

// RequestRelist schedules a relist of one pod. It does not block.
func (p *PLEG) RequestRelist(uid types.UID) { p.request(uid, p.o.Clock.Now()) }

// RequestInspection is like RequestRelist, for changes that a list does not show, such as a resize. It forces a full inspection of
// the pod, followed by a PodSync event.
func (p *PLEG) RequestInspection(uid types.UID) {
	p.mu.Lock()
	p.forced.Insert(uid)
	p.mu.Unlock()
	p.RequestRelist(uid)
}

// request schedules an observation of the pod that is newer than t.
func (p *PLEG) request(uid types.UID, t time.Time) {
	p.mu.Lock()
	if before, ok := p.requests[uid]; !ok || before.Before(t) {
		p.requests[uid] = t
	}
	p.mu.Unlock()
	wakeup.Send(p.wake)
}

// takeInspection reports whether RequestInspection was called for the pod, and clears that request.
func (p *PLEG) takeInspection(uid types.UID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	requested := p.forced.Has(uid)
	delete(p.forced, uid)
	return requested
}

func (p *PLEG) takeRequests() map[types.UID]time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	taken := p.requests
	p.requests = map[types.UID]time.Time{}
	return taken
}

// Get returns the pod's latest cached status. The status is never nil: for an unknown pod it only has the UID. If the last
// inspection failed, Get returns that error together with the last good status.
func (p *PLEG) Get(uid types.UID) (*cri.PodStatus, error) { return p.cache.get(uid) }

// GetNewerThan is like Get, but waits for an observation, successful or not, that started after t, and requests one if necessary.
// If ctx is canceled first, it returns nil and the context's error.
func (p *PLEG) GetNewerThan(ctx context.Context, uid types.UID, t time.Time) (*cri.PodStatus, error) {
	status, changed, err := p.cache.newerThan(uid, t)
	if changed == nil {
		return status, err
	}
	if !t.IsZero() { // for a zero t the first relist is sufficient
		p.request(uid, t)
	}
	ticker := p.o.Clock.NewTicker(relistPeriod)
	defer ticker.Stop()
	for changed != nil {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-ticker.C():
			p.request(uid, t)
		case <-changed:
		}
		status, changed, err = p.cache.newerThan(uid, t)
	}
	return status, err
}

// GetOther blocks until the pod's cached status differs from seen, which must also come from the cache, or until ctx is canceled.
// It does not request a relist, and it ignores failed inspections.
func (p *PLEG) GetOther(ctx context.Context, uid types.UID, seen *cri.PodStatus) (*cri.PodStatus, error) {
	for {
		changed := p.cache.changed(uid)
		if status, err := p.cache.get(uid); err == nil && ctx.Err() == nil && differs(status, seen) {
			return status, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-changed:
		}
	}
}

// differs compares two cached statuses by identity. Empty statuses are allocated on each read, so their times are compared instead.
func differs(a, b *cri.PodStatus) bool {
	something := len(a.Sandboxes)+len(a.Containers)+len(a.ExitHooks) > 0
	return a != b && (something || !a.ObservedAt.Equal(b.ObservedAt))
}

// Observation returns every pod as last listed, and the start time of the last complete list. ok is false before the first one.
func (p *PLEG) Observation() (pods []PodRecord, observedAt time.Time, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Values(p.pods)), p.listedAt, !p.listedAt.IsZero()
}

// MayRun reports whether the pod, as last listed, has a ready sandbox or a container that is running or in an unknown state.
func (p *PLEG) MayRun(uid types.UID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pods[uid].Running
}

// Observed returns a channel that is closed after the first complete list.
func (p *PLEG) Observed() <-chan struct{} { return p.observed }

// setComplete records that the complete list that started at the given time has been processed.
func (p *PLEG) setComplete(at time.Time) {
	p.mu.Lock()
	if p.listedAt.IsZero() {
		close(p.observed)
	}
	p.listedAt = at
	p.mu.Unlock()
	p.touch(at)
}

// touch records a successful observation of the runtime, for Healthy.
func (p *PLEG) touch(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if at.After(p.seenAt) {
		p.seenAt = at
		p.metrics.seen(at)
	}
}

func (p *PLEG) setPod(s *snapshot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	runs := s.mayRun()
	p.pods[s.uid] = PodRecord{UID: s.uid, Name: s.name, Namespace: s.namespace, Running: runs, Static: s.static()}
	if runs {
		delete(p.ended, s.uid)
	}
}

func (p *PLEG) dropPod(uid types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.pods, uid)
	delete(p.ended, uid)
	delete(p.delayed, uid)
}

// errNeverListed uses the kubelet's wording.
var errNeverListed = errors.New("pleg has yet to be successful")

// Healthy returns nil while lists succeed or the host's digests match, and otherwise the kubelet's error for the Ready condition.
func (p *PLEG) Healthy() error {
	p.mu.Lock()
	last, never := p.seenAt, p.listedAt.IsZero()
	p.mu.Unlock()
	if never {
		return errNeverListed
	}
	if age := p.o.Clock.Since(last); age > relistThreshold {
		return fmt.Errorf("pleg was last seen active %v ago; threshold is %v", age, relistThreshold)
	}
	return nil
}

func (p *PLEG) send(e Event) {
	select {
	case p.events <- e:
	default:
		p.metrics.discarded.Inc()
		p.o.Logger.Error("Event channel is full, discarding event", "uid", e.UID, "type", e.Type.String())
	}
}
