// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/tombolo-dev/tombolo/link/safetext"
)

// firstTestingRelease is the first release whose host runs a test sandbox.
var firstTestingRelease = version.MajorMinor(0, 8)

// runsTestSandbox reports whether the host is known to run a test sandbox. An older host reports nothing about a test that has passed, so
// only its version distinguishes it from one that runs none.
func (u *upgrader) runsTestSandbox() bool {
	if u.reportsSandboxTest() {
		return true
	}
	parsed, err := version.ParseGeneric(u.report.GetVersion())
	return err == nil && parsed.AtLeast(firstTestingRelease)
}

// recordBaseline records what works with the host's current binary, and must therefore work with the new one.
func (u *upgrader) recordBaseline() {
	u.hadNetwork = u.networkReady() == nil
	known, err := u.startsPods()
	u.startedPods = u.runsTestSandbox() && known && err == nil
	u.rollout.explained = known && err != nil
}

// observeBlocked updates whether the host is blocked. A pending test, as after each restart of the host, changes nothing.
func (u *upgrader) observeBlocked() {
	if known, err := u.startsPods(); known {
		u.rollout.blocked = err != nil && !u.startedPods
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
	if _, startErr := u.startsPods(); u.startedPods {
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
