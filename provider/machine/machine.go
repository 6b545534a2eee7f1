// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import "github.com/tombolo-dev/tombolo/internal/engine/machine"

type (
	// Monitor polls one host and its container runtime.
	Monitor = machine.Monitor
	// Options configure a Monitor.
	Options = machine.Options
	// Runtime is the read-only subset of CRI that the Monitor polls.
	Runtime = machine.Runtime
	// State is a snapshot of the host and its container runtime.
	State = machine.State
	// Outage describes a request that has been failing for longer than its threshold.
	Outage = machine.Outage
)

// New returns a Monitor that starts polling when Run is called.
func New(o Options) *Monitor { return machine.New(o) }
