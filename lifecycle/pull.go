// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// EnsureImage pulls a container's image with the credentials, the backoff and the events of a desired pod, whose spec need not have that
// container. It returns the errors of image.Manager.EnsureImage.
func (e *Engine) EnsureImage(ctx context.Context, pod *v1.Pod, container *v1.Container) error {
	metadata := &runtimeapi.PodSandboxMetadata{Namespace: pod.Namespace, Name: pod.Name, Uid: string(pod.UID)}
	_, err := e.images.EnsureImage(ctx, pod, container, &runtimeapi.PodSandboxConfig{Metadata: metadata}, nil)
	return err
}
