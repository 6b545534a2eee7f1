// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
)

// runAll calls ensurePod and sets up all used volumes, with up to Options.Parallel calls in flight. The host creates the parents
// of a volume inside the pod directory itself, so such a volume waits for nothing. Any other volume waits for ensurePod and for
// the other such volumes before it, because its path may lie inside theirs. After an error, no further volume is begun.
func (s *setUp) runAll(ctx context.Context, ensurePod func() error) error {
	var (
		calls  errgroup.Group
		failed atomic.Bool
	)
	calls.SetLimit(max(s.opts.Parallel, 1))
	begin := func(after <-chan struct{}, call func(yield func()) error) <-chan struct{} {
		done := make(chan struct{})
		yield := sync.OnceFunc(func() { close(done) })
		calls.Go(func() error {
			defer yield()
			if after != nil {
				<-after
			}
			if failed.Load() {
				return nil
			}
			err := call(yield)
			if err != nil {
				failed.Store(true)
			}
			return err
		})
		return done
	}
	var podErr error
	previous := begin(nil, func(func()) error { podErr = ensurePod(); return podErr })
	parts := map[string]*setUp{}
	volumes := s.usedVolumes()
	for _, v := range volumes {
		part := s.only(v)
		parts[v.Name] = part
		call := func(yield func()) error {
			part.yield = yield
			return part.runOne(ctx, v)
		}
		if isFileSet(v) || v.EmptyDir != nil {
			begin(nil, call)
		} else {
			previous = begin(previous, call)
		}
	}
	err := calls.Wait()
	for _, v := range volumes {
		s.merge(v, parts[v.Name])
	}
	return cmp.Or(podErr, err)
}

// only returns a pass for one volume that shares no mutable state with s.
func (s *setUp) only(v *v1.Volume) *setUp {
	part := s.newSetUp(s.pod, state{})
	part.recreate = s.recreate
	if at, known := s.locations[v.Name]; known {
		part.locations[v.Name] = at
	}
	if written, known := s.written[v.Name]; known {
		part.written[v.Name] = written
	}
	return part
}

// merge adds the results of a pass that only returned.
func (s *setUp) merge(v *v1.Volume, part *setUp) {
	delete(s.written, v.Name)
	maps.Copy(s.written, part.written)
	maps.Copy(s.locations, part.locations)
	s.causes = append(s.causes, part.causes...)
	s.missing = s.missing || part.missing
}
