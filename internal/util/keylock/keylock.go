// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package keylock serializes operations on the same keys without blocking those on other keys.
package keylock

import (
	"context"
	"sync"
)

// Locks is a set of locks, which exist only while they are held. The zero value is ready to use.
type Locks[K comparable] struct {
	mu   sync.Mutex
	held map[K]chan struct{} // closed at unlock
}

// Lock waits until all keys are free and takes them at once, so callers need no lock order. It fails only when ctx is done.
func (l *Locks[K]) Lock(ctx context.Context, keys ...K) (unlock func(), err error) {
	released := make(chan struct{})
	for ctx.Err() == nil {
		busy := l.take(keys, released)
		if busy == nil {
			return func() { l.release(keys, released) }, nil
		}
		select {
		case <-busy:
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}

// take takes the keys, or returns the channel of a holder.
func (l *Locks[K]) take(keys []K, released chan struct{}) <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range keys {
		if busy := l.held[key]; busy != nil {
			return busy
		}
	}
	if l.held == nil {
		l.held = map[K]chan struct{}{}
	}
	for _, key := range keys {
		l.held[key] = released
	}
	return nil
}

func (l *Locks[K]) release(keys []K, released chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range keys {
		delete(l.held, key)
	}
	close(released)
}
