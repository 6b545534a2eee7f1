// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import v1 "k8s.io/api/core/v1"

// EndIsTold calls CompletionReported.
//
// Deprecated: Use CompletionReported.
func EndIsTold(pod *v1.Pod) bool { return CompletionReported(pod) }
