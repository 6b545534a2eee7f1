// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"

	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/types"

	nfspb "github.com/tombolo-dev/tombolo/internal/feature/nfs/pb"
	"github.com/tombolo-dev/tombolo/internal/host/policy"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

// PodDirs owns the mount points. local.Host implements it.
type PodDirs interface {
	// EnsureNFSMount calls mount with a pod's mount point unless a share is mounted there, and returns the path of the mount point.
	EnsureNFSMount(ctx context.Context, uid types.UID, name string, mount func(ctx context.Context, target string) error) (string, error)
}

// Service is the host's end of NFSService.
type Service struct {
	nfspb.UnimplementedNFSServiceServer
	Dirs PodDirs
	// Policy is nil if the host has none.
	Policy *policy.Policy
	Logger *ratelog.Logger
}

// Register adds the service to a server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	nfspb.RegisterNFSServiceServer(server, s)
}

// Mount mounts a share for a pod. The policy applies only to a new mount: the offline engine cannot resolve every Service that the node
// has resolved, and must still restart the containers of a pod whose share is mounted.
func (s *Service) Mount(ctx context.Context, r *nfspb.MountRequest) (*nfspb.MountResponse, error) {
	share, err := parseShare(r)
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	path, err := s.Dirs.EnsureNFSMount(ctx, types.UID(r.GetUid()), r.GetName(), func(ctx context.Context, target string) error {
		if err := share.check(s.Policy); err != nil {
			s.Logger.Warn("Denied a request that violates the host policy", "what", "volume "+r.GetName(), "uid", r.GetUid(), "error", err)
			return err
		}
		helper, err := findHelper()
		if err != nil {
			return err
		}
		return runHelper(ctx, helper, share, target, mountTimeout)
	})
	if err != nil {
		return nil, grpcutil.ToStatus(err)
	}
	return &nfspb.MountResponse{Path: path}, nil
}
