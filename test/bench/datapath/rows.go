// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import "github.com/tombolo-dev/tombolo/test/bench/results"

// The groups of rows that -rows selects.
const (
	groupFlow        = "flow"
	groupRequests    = "requests"
	groupConnections = "connections"
	groupTunnel      = "tunnel"
	groupPool        = "pool"
	groupSite        = "site"
	groupBusy        = "busy"
)

var allGroups = []string{groupFlow, groupRequests, groupConnections, groupTunnel, groupSite, groupPool, groupBusy}

func mbits(s sample) float64 { return s.Mbits() }

func perSecond(s sample) float64 { return s.PerSecond() }

// A unit is what a load counts: a request, a connection or a GB.
type unit struct {
	load load
	// cost and rate are the titles of the rows. scale converts seconds per count to the unit in cost.
	cost, rate string
	scale      float64
	value      func(sample) float64
}

var units = []unit{
	{loadRequests, "a request, µs", "HTTP requests per second", 1e6, perSecond},
	{loadConnections, "a connection, µs", "New connections per second", 1e6, perSecond},
	{loadDownload, "a download, s/GB", "One flow from the Service, Mbit/s", 1e9, mbits},
}

// comparisons lists the measurements on idle machines in their order.
func (r *rig) comparisons() []comparison {
	cpuPerGB := func(s sample) float64 { return s.cpu.Seconds() / (float64(s.Count) / 1e9) }
	all := []comparison{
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
	for _, u := range units {
		added := func(s sample) float64 { return u.scale * (s.machineCPUPerCount() - s.local.machineCPUPerCount()) }
		all = append(all, comparison{
			group:     groupTunnel,
			name:      "tunnel-" + string(u.load),
			load:      u.load,
			subject:   r.tombolo,
			reference: r.wireGuard,
			local:     &r.kubeProxy,
			metrics: []metric{
				{"CPU that the tunnel adds to " + u.cost, added, results.Target{AtMost: 0.5}},
				{u.rate, u.value, results.Target{AtLeast: 1}},
			},
		})
	}
	return all
}

// comparisons lists the measurements of the extra relay in their order.
func (r *poolRig) comparisons() (all []comparison) {
	for _, u := range units {
		total := func(s sample) float64 { return u.scale * s.machineCPUPerCount() }
		all = append(all, comparison{
			group:     groupPool,
			name:      "pool-" + string(u.load),
			load:      u.load,
			subject:   r.relayed,
			reference: r.direct,
			metrics: []metric{
				{"Relayed link: all CPU for " + u.cost, total, results.Target{}},
				{"Relayed link: " + u.rate, u.value, results.Target{}},
			},
		})
	}
	return all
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
