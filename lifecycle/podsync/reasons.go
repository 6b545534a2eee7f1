// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

// Values of state.waiting.reason for a container that failed to start. Images provides the reasons for image errors.
const (
	reasonConfig    = "CreateContainerConfigError"
	reasonCreate    = "CreateContainerError"
	reasonRun       = "RunContainerError"
	reasonPostStart = "PostStartHookError"
	reasonCrashLoop = "CrashLoopBackOff"
)

// waiting is the reason and message of a container's last failed start.
type waiting struct{ reason, message string }
