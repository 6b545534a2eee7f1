// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/host/remote/internal/fencing"
	"github.com/tombolo-dev/tombolo/internal/version"
)

// The only calls that a node makes to an outdated host, apart from Hello. The reads describe the Node and prepare the upgrade. The others
// pause the offline engine, send the binary, end a replaced node process, and report a protection that the host cannot store.
var (
	outdatedReads = []string{
		hostpb.HostService_Facts_FullMethodName,
		runtimeapi.RuntimeService_Version_FullMethodName,
		runtimeapi.RuntimeService_Status_FullMethodName,
		"/tombolo.upgrade.v1.UpgradeService/GetState",
	}
	outdatedOthers = []string{
		"/tombolo.offline.v1.OfflineService/Resume",
		"/tombolo.offline.v1.OfflineService/Confirm",
		"/tombolo.upgrade.v1.UpgradeService/Upload",
		"/tombolo.failover.v1.FailoverService/FindSuccessor",
		"/tombolo.pool.v1.EndpointService/SetProtection",
	}
)

// ranOffline starts the error with which a host of any release rejects its node while the offline engine has the pods.
const ranOffline = "the host has run the pods offline"

// OutdatedError reports that a host's release is too old for the node to run pods on it. The node can still upgrade it.
type OutdatedError struct {
	// Version is the host's version.
	Version string
}

func (e *OutdatedError) Error() string {
	return fmt.Sprintf("the host runs tombolo %s, and this node needs %s or later: upgrade Tombolo on the host", e.Version, version.OldestHost)
}

// isOutdated reports whether a host's release is older than version.OldestHost. The host's version cannot decide that, because a build
// may have any. A host before release 0.11 names no release.
func isOutdated(hello *hostpb.HelloResponse) bool {
	return !version.SupportsHost(hello.GetRelease())
}

// admitOutdated returns the error of a call to an outdated host, or nil if the call may be made. The error is Unavailable, so the engine
// and the features wait as in an outage of the link.
func admitOutdated(outdated *OutdatedError, method string) error {
	if slices.Contains(outdatedReads, method) || slices.Contains(outdatedOthers, method) {
		return nil
	}
	return status.Error(codes.Unavailable, outdated.Error())
}

// rereadAnonymously repeats a read that an outdated host has rejected, without the node's identity. While its offline engine runs, a host
// rejects its node, but answers other callers. The first attempt renews the node's ownership of the host.
func (n *negotiation) rereadAnonymously(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption,
) error {
	err := invoke(ctx, method, req, reply, cc, opts...)
	done := n.done.Load()
	if err == nil || done == nil || done.outdated == nil || !slices.Contains(outdatedReads, method) {
		return err
	}
	if !strings.HasPrefix(status.Convert(err).Message(), ranOffline) { // a rejection by fencing stands
		return err
	}
	return invoke(fencing.Anonymous(ctx), method, req, reply, cc, opts...)
}
