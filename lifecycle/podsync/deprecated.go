// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Over calls CannotRunAgain.
//
// Deprecated: Use CannotRunAgain.
func Over(pod *v1.Pod, status *cri.PodStatus) bool { return CannotRunAgain(pod, status) }
