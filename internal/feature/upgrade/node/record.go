// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// phase is the stage of a host's upgrade, as stored in its node's upgrade lock.
type phase string

const (
	// sending means that the host has not received the whole binary. The node renews its upgrade lock until the transfer ends.
	sending phase = "sending"
	// restarting means that the host may be running the new binary. If the upgrade lock expires in this phase, the host counts as missing.
	restarting phase = "restarting"
	// failed means that the host rejected or reverted the new binary, and the binary is at fault. A lock in this phase does not expire.
	failed phase = "failed"
	// soaking means that the host has installed the new binary, and has not been healthy for the soak time yet. The node renews its upgrade
	// lock in this phase.
	soaking phase = "soaking"
	// healthy means that the upgraded host has been healthy for the soak time. Until some host reaches this phase, only one host at a time is
	// upgraded.
	healthy phase = "healthy"
	// unhealthy means that an upgraded host is not connected or not ready. If the upgrade lock expires in this phase, the host counts as
	// missing.
	unhealthy phase = "unhealthy"
	// suspect means that the new binary may be at fault: the upgrade failed for an unclear reason, or the host stays connected but not ready.
	// This phase stops the rollout until the host has been healthy for the soak time. The node renews its upgrade lock while the host is
	// connected. If the lock expires, the host counts as missing.
	suspect phase = "suspect"
)

// lockTTLs holds the time after which an upgrade lock expires, by phase. The TTL for restarting leaves the host time to revert to its old
// binary, and the TTL for soaking outlasts a restart of the node process.
var lockTTLs = map[phase]time.Duration{
	sending: 2 * time.Minute, restarting: 15 * time.Minute, soaking: 5 * time.Minute, unhealthy: 2 * time.Minute, suspect: 15 * time.Minute,
}

// renewInterval is how often a node renews an upgrade lock in the phase soaking or suspect. Each renewal also rereads the configured soak
// time.
const renewInterval = time.Minute

// upgradeLock is one node's entry in the rollout's Lease. It permits the node to upgrade its host, and reports the progress to the other
// nodes. The zero value means that the node holds no lock. No field contains text from a host.
type upgradeLock struct {
	// Target is the version to which the host is upgraded, which is the node's own.
	Target  string    `json:"target"`
	Phase   phase     `json:"phase"`
	Expires time.Time `json:"expires,omitzero"`
	// Until is when the node releases a lock in the phase healthy. Such a lock has no Expires.
	Until time.Time `json:"until,omitzero"`
	// Blocked is set while the host cannot start pods, unless that counts against the new binary. Such a host is a canary only for other
	// blocked hosts.
	Blocked bool `json:"blocked,omitempty"`
	// Unexplained is set with Blocked if the installed binary may be the cause: the host is not known to have been blocked before, and no
	// other host has shown that the binary starts pods. Such a lock stays in the phase soaking.
	Unexplained bool `json:"unexplained,omitempty"`
}

// newLock returns an upgrade lock in phase p whose TTL starts at now.
func newLock(target string, p phase, now time.Time) upgradeLock {
	return upgradeLock{Target: target, Phase: p, Expires: storedTime(now.Add(lockTTLs[p]))}
}

// renewed returns an upgrade lock in phase p with a fresh TTL, or l unchanged if it is already in that phase and not due for renewal.
func (l upgradeLock) renewed(target string, p phase, now time.Time) upgradeLock {
	if l.Phase == p && l.active(now.Add(lockTTLs[p]-renewInterval)) {
		return l
	}
	return newLock(target, p, now)
}

// storedTime truncates t to seconds in UTC, so that it still compares equal after a round trip through JSON.
func storedTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }

func (l upgradeLock) active(now time.Time) bool { return now.Before(l.Expires) }

// monitored reports whether the host has installed the new binary, and its node still reports the host's health to the other nodes.
func (l upgradeLock) monitored() bool {
	return l.Phase == soaking || l.Phase == healthy || l.Phase == unhealthy
}

// inFlight reports whether the lock counts toward the limit on parallel upgrades.
func (l upgradeLock) inFlight(now time.Time) bool {
	return l.active(now) && !l.monitored() && l.Phase != suspect
}

func (l upgradeLock) missing(now time.Time) bool {
	return (l.Phase == restarting || l.Phase == unhealthy || l.Phase == suspect) && !l.active(now)
}

// recordVersion is the version of the stored format.
const recordVersion = "1"

// record is the rollout state that the nodes of a Helm release share in a Lease annotation. A node changes only its own upgrade lock.
type record struct {
	Version string                 `json:"version"`
	Locks   map[string]upgradeLock `json:"turns"`
	// limit is the maximum number of parallel upgrades, and soakTime is how long the canary host must be healthy before others follow.
	limit    int
	soakTime time.Duration
}
