// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prestop

import (
	"context"
	"sync"
)

type contextKey struct{}

// hooks holds the registered functions, each by its address.
type hooks struct {
	mu         sync.Mutex
	registered map[*func(context.Context)]struct{}
}

// WithHooks returns a context that is canceled once parent is done and the hooks have returned. Within another such context it adds no
// delay, and the hooks belong to the outer one. The caller must call cancel, which interrupts the hooks and waits for them.
func WithHooks(parent context.Context) (_ context.Context, cancel context.CancelFunc) {
	if parent.Value(contextKey{}) != nil || parent.Err() != nil {
		return context.WithCancel(parent)
	}
	h := &hooks{registered: map[*func(context.Context)]struct{}{}}
	ctx, stop := context.WithCancelCause(context.WithValue(context.WithoutCancel(parent), contextKey{}, h))
	var watching sync.WaitGroup
	watching.Go(func() {
		select {
		case <-parent.Done():
			h.run(ctx)
			stop(context.Cause(parent))
		case <-ctx.Done():
		}
	})
	return ctx, func() {
		stop(nil)
		watching.Wait()
	}
}

// Register adds a hook until ctx is done. It does nothing unless ctx derives from WithHooks.
func Register(ctx context.Context, hook func(context.Context)) {
	h, ok := ctx.Value(contextKey{}).(*hooks)
	if !ok {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.registered[&hook] = struct{}{}
	context.AfterFunc(ctx, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.registered, &hook)
	})
}

func (h *hooks) run(ctx context.Context) {
	var running sync.WaitGroup
	h.mu.Lock()
	for hook := range h.registered {
		running.Go(func() { (*hook)(ctx) })
	}
	h.mu.Unlock()
	running.Wait()
}
