// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/internal/ratelog"
)

// Policy judges what a node asks of the machine. A refusal is PermissionDenied and says what is in the way.
type Policy interface {
	Sandbox(ctx context.Context, cfg *runtimeapi.PodSandboxConfig) error
	// Container returns the container as it was judged.
	Container(ctx context.Context, cfg *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig) (*runtimeapi.ContainerConfig, error)
	// Volume returns the volume as it was judged.
	Volume(ctx context.Context, v host.Volume) (host.Volume, error)
}

// Pins give paths of the machine names that lead to what they led to, whatever pods do to what they were called before.
type Pins interface {
	PinPath(ctx context.Context, uid types.UID, path host.PinnedPath) (string, error)
}

// guard asks the policy, if there is one, and tells the host's owner of refusals.
type guard struct {
	policy  Policy
	pins    Pins
	refused *ratelog.Logger
}

func (g guard) sandbox(ctx context.Context, cfg *runtimeapi.PodSandboxConfig) error {
	if g.policy == nil {
		return nil
	}
	return g.told(g.policy.Sandbox(ctx, cfg), "sandbox", cfg.GetMetadata().GetUid())
}

// container returns the request as it was judged.
func (g guard) container(ctx context.Context, r *runtimeapi.CreateContainerRequest) (*runtimeapi.CreateContainerRequest, error) {
	if g.policy == nil {
		return r, nil
	}
	judged, err := g.policy.Container(ctx, r.GetConfig(), r.GetSandboxConfig())
	if err != nil {
		return nil, g.told(err, "container "+r.GetConfig().GetMetadata().GetName(), r.GetSandboxConfig().GetMetadata().GetUid())
	}
	return &runtimeapi.CreateContainerRequest{PodSandboxId: r.GetPodSandboxId(), Config: judged, SandboxConfig: r.GetSandboxConfig()}, nil
}

// pin has what was judged mounted where it stays what it is, and returns the request with those paths. It changes the given one. What
// shall show up on the host is only for who may do everything, and has to stay where it is.
func (g guard) pin(ctx context.Context, judged *runtimeapi.CreateContainerRequest) (*runtimeapi.CreateContainerRequest, error) {
	if g.policy == nil {
		return judged, nil
	}
	cfg, uid := judged.GetConfig(), judged.GetSandboxConfig().GetMetadata().GetUid()
	for i, m := range cfg.GetMounts() {
		if m.GetHostPath() == "" || m.GetPropagation() == runtimeapi.MountPropagation_PROPAGATION_BIDIRECTIONAL {
			continue
		}
		path, err := g.pins.PinPath(ctx, types.UID(uid), host.PinnedPath{
			Path: m.GetHostPath(), Make: !m.GetReadonly(), Container: cfg.GetMetadata().GetName(), Mount: i,
			ReadOnly: m.GetReadonly() && !m.GetSelinuxRelabel(), // the runtime writes the labels through this mount
		})
		if err != nil {
			return nil, g.told(fmt.Errorf("mounting host path %s: %w", m.GetHostPath(), err), "container "+cfg.GetMetadata().GetName(), uid)
		}
		m.HostPath = path
	}
	return judged, nil
}

func (g guard) volume(ctx context.Context, uid string, v host.Volume) (host.Volume, error) {
	if g.policy == nil {
		return v, nil
	}
	judged, err := g.policy.Volume(ctx, v)
	return judged, g.told(err, "volume "+v.Name, uid)
}

// checkpoint judges the calls that copy a container to a file anywhere on the machine, and back. Nodes do not need them.
func (g guard) checkpoint() error {
	if g.policy == nil {
		return nil
	}
	return g.told(fmt.Errorf("the policy of the host does not allow checkpoints: %w", errdefs.ErrPermissionDenied), "checkpoint", "")
}

// understood refuses what is asked of the runtime in fields that this program does not know: the policy cannot judge them, and a runtime that is
// newer than this program does as they say.
func (g guard) understood(method string, req any) error {
	message, ok := req.(proto.Message)
	if g.policy == nil || !ok || !strings.HasPrefix(method, "/"+runtimeapi.RuntimeService_ServiceDesc.ServiceName+"/") || !hasUnknown(message) {
		return nil
	}
	return g.told(fmt.Errorf("the policy of the host does not allow what this version of tombolo host does not know; upgrade it: %w", errdefs.ErrPermissionDenied), method, "")
}

// hasUnknown says whether a message, or one in it, has fields that this program does not know.
func hasUnknown(m proto.Message) bool {
	known := m.ProtoReflect().New().Interface()
	data, err := proto.Marshal(m)
	if err == nil {
		err = proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, known)
	}
	return err != nil || !proto.Equal(m, known) // which compares unknown fields, too
}

func (g guard) told(err error, what, uid string) error {
	if errdefs.IsPermissionDenied(err) {
		g.refused.Warn("refused what a pod asks of this machine", "what", what, "uid", uid, "error", err)
	}
	return toStatus(err)
}
