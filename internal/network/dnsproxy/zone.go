// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsproxy

import "net/netip"

// Zone holds the cluster names that the host can resolve by itself. It is stored for the standby, which may run another release.
type Zone struct {
	// Domain is the cluster domain. Like the names, it is in lower case and ends with a dot.
	Domain string                  `json:"domain"`
	Names  map[string][]netip.Addr `json:"names"`
	// SRV holds the SRV records of the Services with local backends, by owner name.
	SRV map[string][]SRV `json:"srv,omitempty"`
	// Services holds the names of all Services of the cluster, as service.namespace.svc.domain. It is nil if the node does not report them.
	Services map[string]bool `json:"services,omitempty"`
}

// SRV is the data of one SRV record.
type SRV struct {
	// Target is a key of Zone.Names.
	Target string `json:"target"`
	Port   uint16 `json:"port"`
}
