// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

// ReasonStatusUnknown is the termination reason of a container whose exit was not observed.
const ReasonStatusUnknown = "ContainerStatusUnknown"

// These reasons and messages must match the kubelet's exactly, because scripts and dashboards depend on them.
const (
	// Default waiting reasons.
	reasonContainerCreating = "ContainerCreating"
	reasonPodInitializing   = "PodInitializing"

	// Termination reasons and messages that do not come from the runtime.
	reasonCompleted = "Completed"

	messageNotFoundTerminated = "The container could not be located when the pod was terminated"
	messageNotFoundDeleted    = "The container could not be located when the pod was deleted.  The container used to be Running"
	messageInitInferred       = "Unable to get init container status from container runtime and pod has been initialized, treat it as exited normally"

	// Condition reasons and messages.
	reasonSandboxNotReady   = "PodSandboxNotReady"
	reasonUnknownContainers = "UnknownContainerStatuses"
	reasonNotInitialized    = "ContainersNotInitialized"
	reasonNotReady          = "ContainersNotReady"
	reasonGatesNotReady     = "ReadinessGatesNotReady"
	reasonRestartAllStarted = "RestartAllContainersStarted"
	messageRestartAll       = "container exited with restart policy rule"
	reasonPodCompleted      = "PodCompleted"
	reasonPodFailed         = "PodFailed"

	// ReasonDeadlineExceeded is the status and event reason for a pod that exceeded its activeDeadlineSeconds.
	ReasonDeadlineExceeded = "DeadlineExceeded"
	// MessageDeadlineExceeded is the message that accompanies ReasonDeadlineExceeded.
	MessageDeadlineExceeded = "Pod was active on the node longer than the specified deadline"

	messageRejectedPrefix = "Pod was rejected: "
)

// exitCodeUnknown (128+SIGKILL) is reported for a container whose exit was not observed.
const exitCodeUnknown = 137

// The synthetic reason and exit code that containerd reports for a task that disappeared while containerd was down.
const (
	runtimeReasonUnknown   = "Unknown"
	runtimeExitCodeUnknown = 255
)
