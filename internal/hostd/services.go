// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"google.golang.org/grpc"

	"github.com/tombolo-dev/tombolo/host/policy"
	"github.com/tombolo-dev/tombolo/host/remote"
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
func (s *Stack) services(hostPolicy *policy.Policy) (list services) {
	for _, c := range s.components {
		if c.service != nil {
			list = append(list, c.service(hostPolicy))
		}
	}
	return list
}
