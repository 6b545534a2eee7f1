// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"context"

	"google.golang.org/grpc"

	"github.com/tombolo-dev/tombolo/host/policy"
	"github.com/tombolo-dev/tombolo/host/remote"
	evictionhost "github.com/tombolo-dev/tombolo/internal/feature/eviction/host"
	networkhost "github.com/tombolo-dev/tombolo/internal/feature/network/host"
	resolvconfhost "github.com/tombolo-dev/tombolo/internal/feature/resolvconf/host"
)

// services are the gRPC services beside HostService and CRI. An older host may lack any of them.
type services []remote.Extensions

// Register adds all services to a server.
func (list services) Register(server grpc.ServiceRegistrar) {
	for _, service := range list {
		service.Register(server)
	}
}

// services returns the stack's services for every link type. hostPolicy is nil if the host has no policy.
func (s *Stack) services(hostPolicy *policy.Policy) services {
	network := networkhost.Unrestricted
	if hostPolicy != nil {
		network = networkhost.Policy{
			InstallCNI: hostPolicy.AllowsCNIInstall(), CapturedCIDRs: hostPolicy.CapturedCIDRs(),
			Inbound: hostPolicy.AllowsInbound(), HostRoutes: hostPolicy.AllowsHostRoutes(),
			HostInbound: hostPolicy.AllowsHostInbound(), NodePort: hostPolicy.AllowsNodePort,
		}
	}
	list := services{s.network.Service(network), s.credentials, &resolvconfhost.Service{}}
	if s.machine != nil {
		// Under a policy, a node cannot make the host remove images that its own thresholds would keep.
		reclaim := func(ctx context.Context) error { return s.machine.ReclaimImages(ctx, hostPolicy == nil) }
		list = append(list, &evictionhost.Service{Reclaim: reclaim})
	}
	list = append(list, s.kubeletAPIServices(hostPolicy)...)
	list = append(list, s.pluginServices(hostPolicy)...)
	if s.inhibitor != nil {
		list = append(list, s.inhibitor)
	}
	return list
}
