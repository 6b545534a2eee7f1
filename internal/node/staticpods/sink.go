// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// Sink wraps Base and redirects status writes for static pods to their mirror pods.
type Sink struct {
	Base status.Sink
	Mux  *Mux
}

var _ status.Sink = (*Sink)(nil)

// GetPod reads a pod from the API server. A mirror pod is returned with its static pod's UID.
func (s *Sink) GetPod(ctx context.Context, namespace, name string) (*v1.Pod, error) {
	pod, err := s.Base.GetPod(ctx, namespace, name)
	if err != nil || !isMirror(pod) {
		return pod, err
	}
	return asStaticPod(pod), nil
}

// PatchPodStatus patches the status of a pod, or of a static pod's mirror pod. A removed static pod keeps its mirror pod until
// it has terminated.
func (s *Sink) PatchPodStatus(
	ctx context.Context, name types.NamespacedName, uid types.UID, version string, patch []byte,
) (*v1.Pod, error) {
	if !s.Mux.mirrors.isStatic(name, uid) {
		return s.Base.PatchPodStatus(ctx, name, uid, version, patch)
	}
	mirror, err := s.Base.GetPod(ctx, name.Namespace, name.Name)
	if err != nil {
		return nil, err
	}
	if !isMirror(mirror) || staticUID(mirror) != uid {
		return nil, fmt.Errorf("patching the mirror pod of %s: %w", name, errdefs.ErrNotFound)
	}
	patched, err := s.Base.PatchPodStatus(ctx, name, mirror.UID, version, patch)
	if err != nil {
		return nil, err
	}
	return asStaticPod(patched), nil
}

// DeletePod deletes an API pod. For a static pod it returns NotFound; the Mux deletes the mirror pod after termination.
func (s *Sink) DeletePod(ctx context.Context, name types.NamespacedName, uid types.UID) error {
	if s.Mux.mirrors.isStatic(name, uid) {
		return fmt.Errorf("static pod %s: %w in the API", name, errdefs.ErrNotFound)
	}
	return s.Base.DeletePod(ctx, name, uid)
}
