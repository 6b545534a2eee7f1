// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"sync/atomic"
)

// changeSignal requests an update from Controller.Run. It is safe for concurrent use and never blocks.
type changeSignal struct {
	changed chan struct{} // has a capacity of one
	// podsChanged is set by a change of a cached pod, and othersChanged by that of anything else but a Service or an EndpointSlice.
	podsChanged, othersChanged atomic.Bool
}

// notify requests an update that reads more than the changed Services.
func (s *changeSignal) notify() {
	s.othersChanged.Store(true)
	s.wake()
}

// notifyPods requests an update that also reads the cached pods.
func (s *changeSignal) notifyPods() {
	s.podsChanged.Store(true)
	s.wake()
}

func (s *changeSignal) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}
