// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

const anyAddress = "0.0.0.0"

// checkPorts rejects a pod whose host ports conflict with those of another active pod.
func checkPorts(pod *v1.Pod, others []*v1.Pod) *Rejection {
	wanted := hostPorts(pod)
	if len(wanted) == 0 {
		return nil
	}
	for _, other := range others {
		for _, taken := range hostPorts(other) {
			if slices.ContainsFunc(wanted, taken.conflicts) {
				return predicate(predicatePorts, "node(s) didn't have free ports for the requested pod ports")
			}
		}
	}
	return nil
}

type hostPort struct {
	protocol v1.Protocol
	address  string
	port     int32
}

func (p hostPort) conflicts(q hostPort) bool {
	return p.protocol == q.protocol && p.port == q.port &&
		(p.address == q.address || p.address == anyAddress || q.address == anyAddress)
}

// hostPorts returns the host ports of the pod's long-running containers: regular containers and sidecars.
func hostPorts(pod *v1.Pod) []hostPort {
	var out []hostPort
	for kind, c := range podrules.Containers(pod) {
		for _, p := range c.Ports {
			if p.HostPort > 0 && (kind == podrules.RegularContainer || kind == podrules.Sidecar) {
				out = append(out, hostPort{
					protocol: cmp.Or(p.Protocol, v1.ProtocolTCP),
					address:  cmp.Or(p.HostIP, anyAddress),
					port:     p.HostPort,
				})
			}
		}
	}
	return out
}
