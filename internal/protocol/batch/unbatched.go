// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Unbatched returns Calls that make only the first call of each batch, and leave the other steps to the caller.
func Unbatched(runtime *cri.Client) Calls { return unbatched{runtime} }

type unbatched struct{ runtime *cri.Client }

func (u unbatched) RunSandboxAndInspect(
	ctx context.Context, _ types.UID, cfg *runtimeapi.PodSandboxConfig, handler string,
) (Sandbox, error) {
	id, err := u.runtime.RunSandbox(ctx, cfg, handler)
	return Sandbox{ID: id}, err
}

func (u unbatched) CreateAndStart(ctx context.Context, _ types.UID, c Creation) (Created, error) {
	id, err := u.runtime.CreateContainer(ctx, c.SandboxID, c.Container, c.Sandbox)
	return Created{ID: id}, err
}

func (u unbatched) StartAndInspect(ctx context.Context, _ types.UID, containerID string) (*Inspection, error) {
	return nil, u.runtime.StartContainer(ctx, containerID)
}

func (u unbatched) StopSandboxAndInspect(ctx context.Context, _ types.UID, sandboxID string) (*Inspection, error) {
	return nil, u.runtime.StopSandbox(ctx, sandboxID)
}

func (u unbatched) ListSandboxesAndInspect(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, *Inspection, error) {
	sandboxes, err := u.runtime.ListSandboxes(ctx, uid)
	return sandboxes, nil, err
}
