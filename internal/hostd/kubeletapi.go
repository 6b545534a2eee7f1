// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host/policy"
	nodelogshost "github.com/tombolo-dev/tombolo/internal/feature/nodelogs/host"
)

// kubeletAPIServices returns the services behind the node's kubelet API. A read-only stack has none.
func (s *Stack) kubeletAPIServices(hostPolicy *policy.Policy) services {
	if s.machine == nil {
		return nil
	}
	return services{
		s.machine.StatsService(cri.NewClient(s.conn, cri.ClientOptions{Observer: s.options.CRIObserver, Clock: s.options.Clock})),
		&nodelogshost.Service{Dir: nodelogshost.Dir, Allowed: hostPolicy == nil || hostPolicy.AllowsNodeLogs()},
	}
}
