// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"sync/atomic"
)

// changeSignal requests an update from Controller.Run. It is safe for concurrent use and never blocks.
type changeSignal struct {
	changed chan struct{} // has a capacity of one
	// othersChanged is set by a change of anything but a Service or an EndpointSlice.
	othersChanged atomic.Bool
}

// notify requests an update that reads more than the changed Services.
func (s *changeSignal) notify() {
	s.othersChanged.Store(true)
	s.wake()
}

func (s *changeSignal) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}
