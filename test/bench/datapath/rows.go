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
	groupBusy        = "busy"
)

var allGroups = []string{groupFlow, groupRequests, groupConnections, groupSite, groupBusy}

func mbits(s sample) float64 { return s.Mbits() }

func perSecond(s sample) float64 { return s.PerSecond() }

// comparisons lists the measurements on idle machines in their order.
func (r *rig) comparisons() []comparison {
	cpuPerGB := func(s sample) float64 { return s.cpu.Seconds() / (float64(s.Count) / 1e9) }
	return []comparison{
		{group: groupFlow, name: "upload", load: loadUpload, subject: r.tombolo, reference: r.haproxy, metrics: []metric{
			{"CPU of all relays, to the Service, s/GB", cpuPerGB, results.Target{AtMost: 1.5}},
			{"One flow to the Service, Mbit/s", mbits, results.Target{AtLeast: 0.8}},
		}},
		{group: groupFlow, name: "download", load: loadDownload, subject: r.tombolo, reference: r.haproxy, metrics: []metric{
			{"CPU of all relays, from the Service, s/GB", cpuPerGB, results.Target{AtMost: 1.5}},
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

// comparisons lists the measurements on a busy worker in their order.
func (r *busyRig) comparisons() (all []comparison) {
	kept := func(s sample) float64 { return 100 * s.PerSecond() / s.idle.PerSecond() }
	half := results.Target{AtLeast: 0.5}
	for _, role := range []struct {
		name       string
		busy, idle busyWorker
	}{
		{"slot", r.slot, r.backend},
		{"backend", r.backend, r.slot},
	} {
		subject := path{name: "Tombolo", from: r.client, to: r.backend.clusterIP, workload: &role.busy.workload}
		reference := path{name: "100m pod", from: role.idle.server, to: role.busy.clusterIP, workload: &role.busy.workload}
		title := "Busy worker of the " + role.name + ", "
		add := func(l load, what, unit string, rate func(sample) float64) {
			all = append(all, comparison{
				group:     groupBusy,
				name:      "busy-" + role.name + "-" + string(l),
				load:      l,
				subject:   subject,
				reference: reference,
				metrics: []metric{
					{title + what + unit, rate, results.Target{}},
					{title + what + ", % of idle", kept, half},
				},
			})
		}
		add(loadSequential, "requests", " per second", perSecond)
		add(loadDownload, "one flow", ", Mbit/s", mbits)
	}
	return all
}
