// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package upgrade

// Annotations of a Node. The node's own annotations keep their last values while the host is unreachable.
const (
	// AnnotationVersion is the version that the host reported when it last connected.
	AnnotationVersion = "tombolo.dev/host-version"
	// AnnotationState is a State.
	AnnotationState = "tombolo.dev/host-upgrade"
	// AnnotationMessage explains the State. It is absent for Current.
	AnnotationMessage = "tombolo.dev/host-upgrade-message"
	// AnnotationHold is set by an operator. Unless its value is "false", the host keeps its binary.
	AnnotationHold = "tombolo.dev/hold-host-upgrade"
)

// Gauges of a node. Each has one series, whose value is 1.
const (
	// MetricVersion has the label "version".
	MetricVersion = "tombolo_host_version_info"
	// MetricState has the label "state".
	MetricState = "tombolo_host_upgrade_state"
)

// State is the state of a host's upgrade to its node's binary.
type State string

const (
	// Current means that the host runs the node's binary.
	Current State = "Current"
	// Disabled means that the node cannot upgrade the host, for example without the consent of the host's owner.
	Disabled State = "Disabled"
	// Held means that the Node has AnnotationHold.
	Held State = "Held"
	// Waiting means that the host waits for its turn, or for another attempt at the transfer.
	Waiting State = "Waiting"
	// Upgrading means that the host receives the binary, restarts, or awaits the confirmation.
	Upgrading State = "Upgrading"
	// Failed means that the host rejected or reverted the binary, or did not return.
	Failed State = "Failed"
	// Stopped means that the upgrade of another host failed.
	Stopped State = "Stopped"
)
