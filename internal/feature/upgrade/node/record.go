// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// phase is the progress of a turn.
type phase string

const (
	// sending means that the host has not received the whole binary. The node renews such a turn until it has.
	sending phase = "sending"
	// restarting means that the host may be running the binary. Once such a turn has expired, the host counts as missing.
	restarting phase = "restarting"
	// failed means that the host rejected or reverted the binary through the binary's fault. Such a turn does not expire.
	failed phase = "failed"
	// soaking means that the host has installed the binary, and has not been healthy for the soak time yet. The node renews such a turn.
	soaking phase = "soaking"
	// healthy means that the host has been healthy for the soak time. Until one turn is, only one host at a time gets the binary.
	healthy phase = "healthy"
	// unhealthy means that an upgraded host is not connected or not ready. Once such a turn has expired, the host counts as missing.
	unhealthy phase = "unhealthy"
	// suspect means that the binary may be at fault: it failed inconclusively, or its host stays connected but not ready. Such a turn stops
	// the rollout until the host has soaked. The node renews it while the host is connected. After its expiry, the host counts as missing.
	suspect phase = "suspect"
)

// lifetimes holds the time after which a turn expires. A restart includes the host's revert, and a soak outlasts a restart of its node.
var lifetimes = map[phase]time.Duration{
	sending: 2 * time.Minute, restarting: 15 * time.Minute, soaking: 5 * time.Minute, unhealthy: 2 * time.Minute, suspect: 15 * time.Minute,
}

// renewal is how often a node renews a soaking or suspect turn, and thereby reads the soak time.
const renewal = time.Minute

// turn is one node's entry in the record. The zero value means that the node has none. No field comes from a host.
type turn struct {
	// Target is the node's version.
	Target  string    `json:"target"`
	Phase   phase     `json:"phase"`
	Expires time.Time `json:"expires,omitzero"`
	// Until is when the node gives up a healthy turn. An older node would count a turn with such a late Expires toward the limit.
	Until time.Time `json:"until,omitzero"`
}

// newTurn returns a turn that begins or is renewed at now.
func newTurn(target string, p phase, now time.Time) turn {
	return turn{Target: target, Phase: p, Expires: storedTime(now.Add(lifetimes[p]))}
}

// renewed returns a turn in phase p. That is t itself if t is in that phase, and not due for renewal.
func (t turn) renewed(target string, p phase, now time.Time) turn {
	if t.Phase == p && t.active(now.Add(lifetimes[p]-renewal)) {
		return t
	}
	return newTurn(target, p, now)
}

// storedTime returns a time that still compares equal after it was stored.
func storedTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }

func (t turn) active(now time.Time) bool { return now.Before(t.Expires) }

// watched reports whether the host has installed the binary, and its node still reports its health to the others.
func (t turn) watched() bool { return t.Phase == soaking || t.Phase == healthy || t.Phase == unhealthy }

// busy reports whether the turn counts toward the limit.
func (t turn) busy(now time.Time) bool { return t.active(now) && !t.watched() && t.Phase != suspect }

func (t turn) missing(now time.Time) bool {
	return (t.Phase == restarting || t.Phase == unhealthy || t.Phase == suspect) && !t.active(now)
}

// recordVersion is the version of the stored format.
const recordVersion = "1"

// record is the state that the nodes of a release share. A node changes only its own turn.
type record struct {
	Version string          `json:"version"`
	Turns   map[string]turn `json:"turns"`
	// limit is the number of turns that may be busy at once, and soakTime is how long the first host must be healthy before others follow.
	limit    int
	soakTime time.Duration
}
