// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import "github.com/tombolo-dev/tombolo/test/bench/results"

// The groups of rows that -rows selects.
const (
	groupFlow        = "flow"
	groupRequests    = "requests"
	groupConnections = "connections"
	groupSite        = "site"
)

var allGroups = []string{groupFlow, groupRequests, groupConnections, groupSite}

// comparisons lists all measurements in their order.
func (r *rig) comparisons() []comparison {
	mbits := func(s sample) float64 { return s.Mbits() }
	perSecond := func(s sample) float64 { return s.PerSecond() }
	cpuPerGB := func(s sample) float64 { return s.cpu.Seconds() / (float64(s.Count) / 1e9) }
	return []comparison{
		{group: groupFlow, name: "upload", load: loadUpload, subject: r.tombolo, reference: r.haproxy, metrics: []metric{
			{"CPU of both ends, to the Service, s/GB", cpuPerGB, results.Target{AtMost: 1}},
			{"One flow to the Service, Mbit/s", mbits, results.Target{AtLeast: 0.8}},
		}},
		{group: groupFlow, name: "download", load: loadDownload, subject: r.tombolo, reference: r.haproxy, metrics: []metric{
			{"CPU of both ends, from the Service, s/GB", cpuPerGB, results.Target{AtMost: 1}},
			{"One flow from the Service, Mbit/s", mbits, results.Target{AtLeast: 0.8}},
		}},
		{group: groupRequests, name: "requests", load: loadRequests, subject: r.tombolo, reference: r.kubeProxy, metrics: []metric{
			{"HTTP requests per second", perSecond, results.Target{AtLeast: 0.6}},
		}},
		{group: groupConnections, name: "connections", load: loadConnections, subject: r.tombolo, reference: r.kubeProxy, metrics: []metric{
			{"New connections per second", perSecond, results.Target{AtLeast: 0.5}},
		}},
		{group: groupSite, name: "site", prepare: r.awaitSite, load: loadUpload, subject: r.site, reference: r.direct, metrics: []metric{
			{"One flow between two hosts of a site, Mbit/s", mbits, results.Target{AtLeast: 0.8}},
		}},
	}
}
