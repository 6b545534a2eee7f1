// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import v1 "k8s.io/api/core/v1"

// Substituted reports whether a status is that of a pod that counts as available without being started, because the node does its job.
// Every pod that really runs has a start time.
func Substituted(status *v1.PodStatus) bool {
	return status.Phase == v1.PodRunning && status.StartTime == nil && status.Reason != ""
}
