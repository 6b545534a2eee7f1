// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package upgrade

// Annotations of a Node.
const (
	// AnnotationVersion is the version that the host reported when it last connected.
	AnnotationVersion = "tombolo.dev/host-version"
	// AnnotationState holds the State of the host's upgrade.
	AnnotationState = "tombolo.dev/host-upgrade"
	// AnnotationMessage explains the State. It is absent for Current.
	AnnotationMessage = "tombolo.dev/host-upgrade-message"
	// AnnotationHold is set by an operator. Unless its value is "false", the host keeps its binary.
	AnnotationHold = "tombolo.dev/hold-host-upgrade"
	// AnnotationRetry is set by an operator. Each new value lets the host try a binary again that has failed on it.
	AnnotationRetry = "tombolo.dev/retry-host-upgrade"
)

// MessagePostponed starts the value of AnnotationMessage while a protected pod postpones the upgrade.
const MessagePostponed = "The host's upgrade is postponed"

// The host's old binary passes these between the node and the new binary as opaque text, so they must keep their wording.
const (
	// Declined precedes the reason in the output of a new binary that is not at fault, but must not be installed on this host.
	Declined = "the host declines this upgrade: "
	// AttemptOtherName ends the attempt ID of a node whose link certificate has another name than the host's.
	AttemptOtherName = "+other-name"
)

// Gauges of a node.
const (
	// MetricVersion has one series, with the label "version".
	MetricVersion = "tombolo_host_version_info"
	// MetricState has the label "state", and is 1 for the current State and 0 for the others.
	MetricState = "tombolo_host_upgrade_state"
)

// State is the state of a host's upgrade to its node's binary.
type State string

const (
	// Current means that the host runs the node's binary.
	Current State = "Current"
	// Disabled means that the node cannot upgrade the host, for example without the consent of the host's owner, or if the host declined.
	Disabled State = "Disabled"
	// Held means that an operator has excluded the host from upgrades with AnnotationHold.
	Held State = "Held"
	// Waiting means that the host is not connected, or waits for other hosts, for a protected pod or for another attempt at the transfer.
	Waiting State = "Waiting"
	// Upgrading means that the host receives the binary, restarts, or awaits the confirmation.
	Upgrading State = "Upgrading"
	// Failed means that the host rejected or reverted the binary, or did not return.
	Failed State = "Failed"
	// Stopped means that the upgrade of another host failed, or that the node cannot use the release's Lease.
	Stopped State = "Stopped"
)
