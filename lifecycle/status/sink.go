// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Sink is the Manager's API server client. It returns github.com/containerd/errdefs error classes. The Manager retries failed
// calls, so each call must be safe to repeat after a lost response.
type Sink interface {
	// GetPod reads the pod, bypassing all caches. It returns NotFound if the pod does not exist.
	GetPod(ctx context.Context, namespace, name string) (*v1.Pod, error)
	// PatchPodStatus applies a strategic merge patch to the pod's status and returns the updated pod. It returns Conflict, and
	// changes nothing, if the UID or the resourceVersion does not match. An empty version matches any.
	PatchPodStatus(ctx context.Context, pod types.NamespacedName, uid types.UID, version string, patch []byte) (*v1.Pod, error)
	// DeletePod deletes the Pod object with a zero grace period. It returns Conflict, and deletes nothing, if the UID does not match.
	DeletePod(ctx context.Context, pod types.NamespacedName, uid types.UID) error
}
