// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// baseline is whether the host could start pods before its upgrade. It decides whether a blocked host counts against the new binary.
type baseline int

const (
	// baselineUnknown means that the new binary may be why the host is blocked. A new node process starts with this value.
	baselineUnknown baseline = iota
	// baselinePassed means that the host started pods, and must also start them with the new binary.
	baselinePassed
	// baselineFailed means that the host was already blocked. That is also assumed once the new binary starts pods on another host.
	baselineFailed
)

// recordBaseline records what works with the host's current binary, and must therefore work with the new one.
func (u *upgrader) recordBaseline() {
	u.hadNetwork = u.networkReady() == nil
	switch known, err := u.startsPods(); {
	case known && err != nil:
		u.rollout.baseline = baselineFailed
	case known && !u.Outdated(): // an outdated host may run no test sandbox
		u.rollout.baseline = baselinePassed
	default:
		u.rollout.baseline = baselineUnknown
	}
}

// observeBlocked updates whether the host is blocked. A pending test, as after each restart of the host, changes nothing.
func (u *upgrader) observeBlocked() {
	if known, err := u.startsPods(); known {
		u.rollout.blocked = err != nil && u.rollout.baseline != baselinePassed
	}
}

// unexplainedFault returns why the host is blocked if the new binary may be the cause, and otherwise "".
func (u *upgrader) unexplainedFault() string {
	if _, err := u.startsPods(); err != nil && u.rollout.unexplained() {
		return safetext.Excerpt(err.Error())
	}
	return ""
}

// regression returns the host's fault if it counts against the new binary, and otherwise nil.
func (u *upgrader) regression() error {
	err := u.runtimeReady()
	if u.hadNetwork {
		err = cmp.Or(err, u.networkReady())
	}
	if _, startErr := u.startsPods(); u.rollout.baseline == baselinePassed {
		err = cmp.Or(err, startErr)
	}
	return err
}

func (u *upgrader) setFault(err error) {
	u.fault = ""
	if err != nil {
		u.fault = safetext.Excerpt(err.Error())
	}
}
