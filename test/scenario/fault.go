// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
)

// Fault makes host or API calls fail, as fakecri.Fault does for runtime calls.
type Fault struct {
	// Method is the method name; empty matches every method.
	Method string
	// UID restricts the fault to one pod.
	UID types.UID
	// Times disables the fault after that many hits; 0 means never.
	Times int
	// Delay delays the call, at most until the fault is removed.
	Delay time.Duration
	// Hang blocks until the call's context is done or the fault is removed.
	Hang bool
	// Err is returned instead of a response.
	Err error
	// Lost applies the effect but drops the response.
	Lost bool
}

type injection struct {
	Fault
	hits    int
	removed chan struct{}
}

// gate intercepts every call to a component. It applies faults and simulates a link that can be cut.
type gate struct {
	mu       sync.Mutex
	faults   []*injection
	down     bool
	inflight map[*context.CancelCauseFunc]struct{}
	// route, if set, carries each call that passes the faults from its caller to its effect.
	route func(ctx context.Context, method string, effect func(context.Context) error) error
}

var errUnreachable = fmt.Errorf("%w: the link is cut", errdefs.ErrUnavailable)

// inject activates a fault and returns a function that removes it.
func (g *gate) inject(f Fault) (remove func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	i := &injection{Fault: f, removed: make(chan struct{})}
	g.faults = append(g.faults, i)
	return sync.OnceFunc(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.faults = slices.DeleteFunc(g.faults, func(o *injection) bool { return o == i })
		close(i.removed)
	})
}

// cut fails every call, including those in flight, with Unavailable until mend.
func (g *gate) cut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.down = true
	for cancel := range g.inflight {
		(*cancel)(errUnreachable)
	}
}

func (g *gate) mend() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.down = false
}

// linkDown returns an error between cut and mend.
func (g *gate) linkDown() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.down {
		return errUnreachable
	}
	return nil
}

// call runs an effect, subject to any matching fault.
func (g *gate) call(ctx context.Context, method string, uid types.UID, effect func(context.Context) error) error {
	if direct := effect; g.route != nil {
		effect = func(ctx context.Context) error { return g.route(ctx, method, direct) }
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	i := g.enter(&cancel, method, uid)
	defer g.leave(&cancel)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if i == nil {
		return explained(ctx, effect(ctx))
	}
	if err := i.hold(ctx); err != nil {
		return err
	}
	switch {
	case i.Lost:
		if err := effect(ctx); err != nil {
			return explained(ctx, err)
		}
		return fmt.Errorf("%w: the answer was lost", errdefs.ErrUnavailable)
	case i.Err != nil:
		return i.Err
	default:
		return explained(ctx, effect(ctx))
	}
}

// hold applies the fault's delay or hang.
func (i *injection) hold(ctx context.Context) error {
	if i.Delay > 0 {
		timer := time.NewTimer(i.Delay)
		defer timer.Stop()
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-timer.C:
		case <-i.removed:
		}
	}
	if i.Hang {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-i.removed:
		}
	}
	return nil
}

// explained distinguishes a call that failed because the link was cut from one that its caller cancelled.
func explained(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func (g *gate) enter(cancel *context.CancelCauseFunc, method string, uid types.UID) *injection {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.inflight == nil {
		g.inflight = map[*context.CancelCauseFunc]struct{}{}
	}
	g.inflight[cancel] = struct{}{}
	if g.down {
		(*cancel)(errUnreachable)
		return nil
	}
	for _, i := range g.faults {
		if (i.Method != "" && i.Method != method) || (i.UID != "" && i.UID != uid) || (i.Times > 0 && i.hits >= i.Times) {
			continue
		}
		i.hits++
		return i
	}
	return nil
}

func (g *gate) leave(cancel *context.CancelCauseFunc) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.inflight, cancel)
}
