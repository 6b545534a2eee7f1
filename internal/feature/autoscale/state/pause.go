// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package state

import "time"

// MaxPause is how long scaling stays paused for a suspected outage, unless a test machine confirms the outage by failing to join. The
// limit exists because the machines themselves may be broken.
const MaxPause = 6 * time.Hour

// PauseCause is why scaling is paused. It is the label "cause" of tombolo_autoscaler_paused.
type PauseCause string

// These are the causes of a pause.
const (
	// HostsAbsent means that most hosts are disconnected. It pauses scale-up as well as deletion, because a new machine might not join.
	HostsAbsent   PauseCause = "hosts_absent"
	NodesNotReady PauseCause = "nodes_not_ready"
)

// Pause records that deletion is suspended because most machines have failed together, which suggests a pool-wide
// outage and not broken machines.
type Pause struct {
	Cause PauseCause `json:"cause"`
	// Since is when scaling was paused, or when a machine that tests for the outage last failed to join. Downtime postpones it.
	Since time.Time `json:"since"`
	// Observed is about when the last step ran.
	Observed time.Time `json:"observed,omitzero"`
	// Reached is the time since which at least one host has worked while most are disconnected and the pool is at its maximum size.
	Reached time.Time `json:"reached,omitzero"`
	// Recovered is the time since which most machines have worked again.
	Recovered time.Time `json:"recovered,omitzero"`
	// Inherited is true if the pause was active before the pool was put back, so that the removal does not explain the failures.
	Inherited bool `json:"inherited,omitempty"`
}

// Active reports whether the pause is in effect.
func (p Pause) Active(now time.Time) bool {
	expired := !p.Since.IsZero() && !now.Before(p.Since.Add(MaxPause))
	return p.Cause != "" && !expired
}
