// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"sync/atomic"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// changeSignal requests an update from Controller.Run. It is safe for concurrent use and never blocks.
type changeSignal struct {
	changed chan struct{} // buffers one signal, so that update requests coalesce
	// podsChanged is set when a cached pod changes. othersChanged is set when any input other than a cached pod, a
	// Service or an EndpointSlice changes.
	podsChanged, othersChanged atomic.Bool
}

// notify requests an update that rereads the Nodes, ServiceCIDRs, NetworkPolicies and pods, in addition to the changed Services.
func (s *changeSignal) notify() {
	s.othersChanged.Store(true)
	s.wake()
}

// notifyPods requests an update that rereads the cached pods, in addition to the changed Services.
func (s *changeSignal) notifyPods() {
	s.podsChanged.Store(true)
	s.wake()
}

func (s *changeSignal) wake() { wakeup.Send(s.changed) }
