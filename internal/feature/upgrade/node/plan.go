// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// status is the upgrade state and message that the Node's annotations show.
type status struct {
	state   upgrade.State
	message string
}

// observation is a snapshot of the host, the Node and the upgrade lock, from which plan chooses the next action.
type observation struct {
	// host is the host's last reported upgrade state. It is nil before the first report, and while the host restarts.
	host *upgradepb.GetStateResponse
	// sum is the hash of the node's binary for the host's architecture. disabled, if set, is why the host cannot be upgraded.
	sum, disabled string
	// held is set if an operator has annotated the Node to exclude its host from upgrades.
	held bool
	// outdated is set if the host's release is too old for the node.
	outdated bool
	// attempt is the ID of the next transfer, which does not start before sendAt.
	attempt attempt
	sendAt  time.Time
	// notReady is set if the upgraded host is connected but not ready, and departed if it has disconnected from a drained Node.
	notReady, departed bool
	// fault is the host's fault that last counted against the new binary, or "".
	fault string
	// unexplained is set if the new binary may be why the host is blocked. unexplainedFault is then its fault, unless a test is pending.
	unexplained      bool
	unexplainedFault string
	// losses is the number of complete transfers after which the host did not run the binary.
	losses int
	// healthy is set if the host is connected and ready, and soaked if its process has been so for the soak time.
	healthy, soaked bool
	// reverted is set if the host has run the node's binary and now runs another one, until that failure is written to the Lease.
	reverted bool
	lock     upgradeLock
	now      time.Time
}

type action int

const (
	none action = iota
	// release releases the node's upgrade lock, if it holds one.
	release
	// fail records the failed upgrade in the Lease, which stops the rollout.
	fail
	// markSuspect acquires or renews the upgrade lock in the phase suspect, which stops the rollout while the node retries.
	markSuspect
	confirm
	// monitor records the upgraded host's health in the node's upgrade lock.
	monitor
	// send starts an upgrade if the rollout allows it. plan returns no status with it, because the status depends on the outcome.
	send
)

// remedy is the advice for the operator that ends the message of a failed upgrade.
const remedy = ". Deploy another version, or annotate this Node: a new value of " + upgrade.AnnotationRetry + " tries again, and " +
	upgrade.AnnotationHold + "=true skips this host"

// maxLosses is how often a host may receive the new binary and restart without it before the upgrade counts as failed. Power failures can
// cause such restarts, but so can a binary that crashes the machine.
const maxLosses = 3

// plan returns the next action of the host's upgrade, and the status to publish on the Node.
func plan(o observation) (action, status) {
	onTrial := o.host.GetAwaitingConfirmation()
	switch runsTarget := o.host != nil && o.host.GetSha256() == o.sum; {
	case o.disabled != "":
		return release, status{upgrade.Disabled, o.disabled}
	case runsTarget && onTrial: // confirm despite a hold annotation, or the host would revert and report a failure
		return confirm, status{upgrade.Upgrading, "The new binary awaits the node's confirmation"}
	case runsTarget && !o.held && o.lock != (upgradeLock{}), o.host == nil && !o.held && o.lock.monitored():
		return monitor, monitoredStatus(o)
	case runsTarget:
		return release, status{state: upgrade.Current}
	case o.held:
		return release, status{upgrade.Held, "Remove the annotation " + upgrade.AnnotationHold + " to upgrade this host"}
	case o.host == nil:
		return planWithoutHost(o.lock, o.now)
	case onTrial:
		return none, status{upgrade.Waiting, "The host is trying a binary other than the node's, and will revert it"}
	case o.attempt.retries > 0:
		reason := o.host.GetFailure().GetReason()
		if declined := declinedReason.FindStringSubmatch(reason); declined != nil {
			return release, status{upgrade.Disabled, "The host declined the upgrade: " + safetext.Excerpt(declined[1]) +
				". A new value of " + upgrade.AnnotationRetry + " tries again"}
		}
		return planFailure(o, "The host rejected or reverted the binary: "+safetext.Excerpt(reason), !inconclusiveReason.MatchString(reason))
	case o.losses > maxLosses:
		return planFailure(o, fmt.Sprintf("The host restarted %d times without the binary, which may crash the machine", o.losses), false)
	}
	return send, status{}
}

// planFailure stops the rollout after a failed upgrade. Unless the binary is certainly at fault, it retries after the backoff.
func planFailure(o observation, cause string, conclusive bool) (action, status) {
	next, advice := fail, remedy
	if !conclusive {
		if !o.now.Before(o.sendAt) {
			return send, status{}
		}
		next = markSuspect
		advice = fmt.Sprintf(". The node tries again at %s, or with a new value of %s",
			o.sendAt.UTC().Format(time.RFC3339), upgrade.AnnotationRetry)
	}
	// Only a new failure is recorded, so the same failure does not stop a rollout that an operator has resumed.
	isNew := o.reverted || (o.lock != (upgradeLock{}) && o.lock.Phase != failed)
	switch {
	case o.outdated: // the cause may be the host's old release or configuration, so the rollout continues
		next = release
	case !isNew:
		next = none
	}
	return next, status{upgrade.Failed, cause + o.faultSentence() + advice}
}

func monitoredStatus(o observation) status {
	broken := o.notReady && o.lock.Phase == suspect
	if broken || (!o.healthy && o.lock.missing(o.now)) {
		return status{upgrade.Failed, fmt.Sprintf(
			"The host is missing or not ready after its upgrade%s. Check the machine, or annotate this Node with %s=true",
			o.faultSentence(), upgrade.AnnotationHold)}
	}
	if o.unexplainedFault != "" {
		return status{upgrade.Current, "The host cannot start pods, and the new binary may be the cause: " + o.unexplainedFault}
	}
	return status{state: upgrade.Current}
}

// faultSentence returns the text that adds the host's fault to a message, or "".
func (o observation) faultSentence() string {
	if o.fault == "" {
		return ""
	}
	return ". Its fault with the new binary: " + o.fault
}

func planWithoutHost(lock upgradeLock, now time.Time) (action, status) {
	switch {
	case lock.Phase == failed:
		return none, status{upgrade.Failed, "The host rejected or reverted the binary, and is not connected" + remedy}
	case lock.missing(now):
		return none, status{upgrade.Failed, fmt.Sprintf("The host did not return within %s of its upgrade. Check the machine, or annotate this Node with %s=true",
			lockTTLs[restarting], upgrade.AnnotationHold)}
	case lock.Phase == restarting:
		return none, status{upgrade.Upgrading, "The host is restarting"}
	case lock.Phase == suspect:
		return none, status{upgrade.Upgrading, "The host is restarting or not connected"}
	}
	return release, status{upgrade.Waiting, "The host is not connected"}
}
