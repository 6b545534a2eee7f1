// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// GetExplained returns the pod's status once the exit reasons of killed containers are known.
//
// Deprecated: Use GetWithExitReasons.
func (p *PLEG) GetExplained(ctx context.Context, uid types.UID) (*cri.PodStatus, error) {
	return p.GetWithExitReasons(ctx, uid)
}

// Ended marks a pod as stopped and awaiting removal.
//
// Deprecated: Use MarkStopped.
func (p *PLEG) Ended(uid types.UID) { p.MarkStopped(uid) }
