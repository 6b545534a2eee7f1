// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import "k8s.io/apimachinery/pkg/types"

// TakeReturned drops and returns the finished pods that were added again while terminating.
//
// Deprecated: Use TakeRestartable.
func (w *Workers) TakeReturned(desired map[types.UID]struct{}) []types.UID {
	return w.TakeRestartable(desired)
}
