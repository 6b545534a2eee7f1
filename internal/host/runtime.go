// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Runtime is the part of cri.Client that the implementation of a Host uses. Its methods have the contracts of that type's.
type Runtime interface {
	RuntimeConfig(ctx context.Context) (*runtimeapi.RuntimeConfigResponse, error)
	IgnoresCDI(ctx context.Context) (why string, _ error)
	SelectSandboxes(ctx context.Context, labels map[string]string) ([]*runtimeapi.PodSandbox, error)
	SelectContainers(ctx context.Context, labels map[string]string) ([]*runtimeapi.Container, error)
	SelectStats(ctx context.Context, labels map[string]string) ([]*runtimeapi.ContainerStats, error)
	ContainerEvents(ctx context.Context, event func(*runtimeapi.ContainerEventResponse)) error
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
	// ExecSync kills the process when ctx is done. A zero timeout means no timeout.
	ExecSync(ctx context.Context, id string, command []string, timeout time.Duration) (*runtimeapi.ExecSyncResponse, error)
	ReopenContainerLog(ctx context.Context, id string) error
	ImageFsInfo(ctx context.Context) (*runtimeapi.ImageFsInfoResponse, error)
	ListImages(ctx context.Context) ([]*runtimeapi.Image, error)
	RemoveImage(ctx context.Context, id string) error
}
