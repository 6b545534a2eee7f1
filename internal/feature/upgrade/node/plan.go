// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/link/safetext"
)

// status is what the Node's annotations show.
type status struct {
	state   upgrade.State
	message string
}

// observation is the input of plan.
type observation struct {
	// host is the host's last report. It is nil before the first one, and while the host restarts.
	host *upgradepb.GetStateResponse
	// sum is the hash of the node's binary for the host's architecture. disabled, if set, is why the host cannot be upgraded.
	sum, disabled string
	// held is from the Node's annotation.
	held bool
	// attempt is that of the next transfer, which does not start before sendAt.
	attempt attempt
	sendAt  time.Time
	// notReady is set if the upgraded host is connected but not ready, and departed if it has disconnected from a drained Node.
	notReady, departed bool
	// losses is the number of complete transfers after which the host did not run the binary.
	losses int
	// healthy is set if the host is connected and ready, and soaked if its process has been so for the soak time.
	healthy, soaked bool
	// reverted is set if the host has run the node's binary and now runs another one, until that is in the record.
	reverted bool
	own      turn
	now      time.Time
}

type action int

const (
	none action = iota
	// release gives up the node's turn, if it has one.
	release
	// fail stops the rollout.
	fail
	// doubt takes or renews a suspect turn.
	doubt
	confirm
	// watch stores the result of watchedTurn.
	watch
	// send starts an upgrade if the rollout allows it. Its status depends on the outcome.
	send
)

// remedy completes the message of a failure.
const remedy = ". Deploy another version, or annotate this Node: a new value of " + upgrade.AnnotationRetry + " tries again, and " +
	upgrade.AnnotationHold + "=true skips this host"

// maxLosses is the number of losses that are not a failure. They may be power failures, but the binary may also crash the machine.
const maxLosses = 3

// plan decides the next step.
func plan(o observation) (action, status) {
	onTrial := o.host.GetAwaitingConfirmation()
	switch runsTarget := o.host != nil && o.host.GetSha256() == o.sum; {
	case o.disabled != "":
		return release, status{upgrade.Disabled, o.disabled}
	case runsTarget && onTrial: // also if held, because a revert would count as a failure
		return confirm, status{upgrade.Upgrading, "The new binary awaits the node's confirmation"}
	case runsTarget && !o.held && o.own != (turn{}), o.host == nil && !o.held && o.own.watched():
		return watch, watchedStatus(o)
	case runsTarget:
		return release, status{state: upgrade.Current}
	case o.held:
		return release, status{upgrade.Held, "Remove the annotation " + upgrade.AnnotationHold + " to upgrade this host"}
	case o.host == nil:
		return planWithoutHost(o.own, o.now)
	case onTrial:
		return none, status{upgrade.Waiting, "The host is trying a binary other than the node's, and will revert it"}
	case o.attempt.retries > 0:
		reason := o.host.GetFailure().GetReason()
		return planFailure(o, "The host rejected or reverted the binary: "+safetext.Excerpt(reason), !inconclusiveReason.MatchString(reason))
	case o.losses > maxLosses:
		return planFailure(o, fmt.Sprintf("The host restarted %d times without the binary, which may crash the machine", o.losses), false)
	}
	return send, status{}
}

// planFailure stops the rollout. Unless the failure is conclusive, it tries again after the backoff.
func planFailure(o observation, cause string, conclusive bool) (action, status) {
	next, advice := fail, remedy
	if !conclusive {
		if !o.now.Before(o.sendAt) {
			return send, status{}
		}
		next = doubt
		advice = fmt.Sprintf(". The node tries again at %s, or with a new value of %s",
			o.sendAt.UTC().Format(time.RFC3339), upgrade.AnnotationRetry)
	}
	// Only a new failure is recorded, so the same failure does not stop a rollout that an operator has resumed.
	isNew := o.reverted || (o.own != (turn{}) && o.own.Phase != failed)
	if !isNew {
		next = none
	}
	return next, status{upgrade.Failed, cause + advice}
}

func watchedStatus(o observation) status {
	broken := o.notReady && o.own.Phase == suspect
	if broken || (!o.healthy && o.own.missing(o.now)) {
		return status{upgrade.Failed, fmt.Sprintf("The host is missing or not ready after its upgrade. Check the machine, or annotate this Node with %s=true",
			upgrade.AnnotationHold)}
	}
	return status{state: upgrade.Current}
}

func planWithoutHost(own turn, now time.Time) (action, status) {
	switch {
	case own.Phase == failed:
		return none, status{upgrade.Failed, "The host rejected or reverted the binary, and is not connected" + remedy}
	case own.missing(now):
		return none, status{upgrade.Failed, fmt.Sprintf("The host did not return within %s of its upgrade. Check the machine, or annotate this Node with %s=true",
			lifetimes[restarting], upgrade.AnnotationHold)}
	case own.Phase == restarting:
		return none, status{upgrade.Upgrading, "The host is restarting"}
	case own.Phase == suspect:
		return none, status{upgrade.Upgrading, "The host is restarting or not connected"}
	}
	return release, status{upgrade.Waiting, "The host is not connected"}
}
