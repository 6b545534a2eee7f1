// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"math"
	"sync"

	"golang.org/x/sync/semaphore"
)

// pullSlots limits the number of images that are pulled at once. The pulls of one image share a slot, because the runtime downloads each
// layer once. It is safe for concurrent use.
type pullSlots struct {
	free *semaphore.Weighted

	mu      sync.Mutex
	byImage map[string]*pullSlot
}

type pullSlot struct {
	// users counts the pulls that hold or await the slot. pullSlots.mu guards it.
	users int
	// turn lets one user at a time ask for the slot, and guards held until the last user has left.
	turn *semaphore.Weighted
	held bool
}

// newPullSlots takes zero for no limit.
func newPullSlots(limit int) *pullSlots {
	size := int64(math.MaxInt64)
	if limit > 0 {
		size = int64(limit)
	}
	return &pullSlots{free: semaphore.NewWeighted(size), byImage: map[string]*pullSlot{}}
}

// acquire waits until the image has a slot.
func (s *pullSlots) acquire(ctx context.Context, image string) (release func(), err error) {
	slot := s.join(image)
	release = func() { s.leave(image, slot) }
	if err := s.fill(ctx, slot); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func (s *pullSlots) fill(ctx context.Context, slot *pullSlot) error {
	if err := slot.turn.Acquire(ctx, 1); err != nil {
		return err
	}
	defer slot.turn.Release(1)
	if slot.held {
		return nil
	}
	err := s.free.Acquire(ctx, 1)
	slot.held = err == nil
	return err
}

func (s *pullSlots) join(image string) *pullSlot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byImage[image] == nil {
		s.byImage[image] = &pullSlot{turn: semaphore.NewWeighted(1)}
	}
	s.byImage[image].users++
	return s.byImage[image]
}

func (s *pullSlots) leave(image string, slot *pullSlot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	slot.users--
	if slot.users > 0 {
		return
	}
	delete(s.byImage, image)
	if slot.held {
		s.free.Release(1)
	}
}
