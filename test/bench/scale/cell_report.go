// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/bench/results"
)

// The goals that are not ratios to kube-proxy or to a request.
const (
	hostMillicoresGoal = 15
	restartGoal        = 3 * time.Second
)

type cellResult struct {
	// all is the window with all node processes, and single the one with only the first.
	all, single                    cellWindow
	restarts                       []time.Duration
	podWatches                     int
	nodeRequests, failoverRequests v1.ResourceList
}

// typical returns the mean of the rates, and the highest memory.
func typical(loads []load) (t load) {
	for _, l := range loads {
		t.millicores += l.millicores / float64(len(loads))
		t.apiBytes += l.apiBytes / float64(len(loads))
		t.workingSet = max(t.workingSet, l.workingSet)
		t.rss = max(t.rss, l.rss)
		t.peakRSS = max(t.peakRSS, l.peakRSS)
	}
	return t
}

func totalMillicores(loads []load) float64 { return typical(loads).millicores * float64(len(loads)) }

// sharedPerNode is the CPU that a further node process adds to the failover controller. Noise can make it negative.
func (r cellResult) sharedPerNode() float64 {
	return (totalMillicores(r.all.failover) - totalMillicores(r.single.failover)) / float64(len(r.all.nodes)-1)
}

func requestedMemory(requests v1.ResourceList) float64 {
	return float64(requests.Memory().Value()) / (1 << 20)
}

type goal struct {
	name          string
	ratio, atMost float64
}

func (r cellResult) goals() []goal {
	node, failover, proxy := typical(r.all.nodes), typical(r.all.failover), r.all.kubeProxy
	return []goal{
		{"API bytes of a further host / kube-proxy's", node.apiBytes / proxy.apiBytes, 1.2},
		{"Cluster CPU of a further host / kube-proxy's", (node.millicores + max(0, r.sharedPerNode())) / proxy.millicores, 0.5},
		{"Node process: working set / request", node.workingSet / requestedMemory(r.nodeRequests), 1},
		{"Node process: peak RSS / request", node.peakRSS / requestedMemory(r.nodeRequests), 1},
		{"Failover replica: working set / request", failover.workingSet / requestedMemory(r.failoverRequests), 1},
		{"Failover replica: peak RSS / request", failover.peakRSS / requestedMemory(r.failoverRequests), 1},
		{fmt.Sprintf("Host CPU / %d mCPU", hostMillicoresGoal), typical(r.all.hosts).millicores / hostMillicoresGoal, 1},
		{fmt.Sprintf("Slowest restart / %v", restartGoal), slices.Max(r.restarts).Seconds() / restartGoal.Seconds(), 1},
	}
}

func (r cellResult) print(out io.Writer, p population) {
	fmt.Fprintf(out, "\n%v (%d bytes each), %d Nodes, %d Services:\n", p, p.pod(0, ready).Size(), p.workers(), p.workloads())
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "Process\tAPI kB/s\tmCPU\tWorking set MiB\tRSS MiB\tPeak RSS MiB\tRequests")
	row := func(name string, l load, requests v1.ResourceList) {
		workingSet, requested := "-", "-"
		if requests != nil {
			workingSet, requested = fmt.Sprintf("%.0f", l.workingSet), fmt.Sprintf("%v, %v", requests.Cpu(), requests.Memory())
		}
		fmt.Fprintf(table, "%s\t%.1f\t%.1f\t%s\t%.0f\t%.0f\t%s\n", name, l.apiBytes/1000, l.millicores, workingSet, l.rss, l.peakRSS, requested)
	}
	row("kube-proxy", r.all.kubeProxy, nil)
	row("Node process", typical(r.all.nodes), r.nodeRequests)
	for i, replica := range r.all.failover {
		row(fmt.Sprint("Failover replica ", i), replica, r.failoverRequests)
	}
	row("Host process", typical(r.all.hosts), nil)
	table.Flush()
	fmt.Fprintf(out, "Failover controller in all: %.1f mCPU with %d node processes, %.1f with one, %+.1f for each further one\n",
		totalMillicores(r.all.failover), len(r.all.nodes), totalMillicores(r.single.failover), r.sharedPerNode())
	fmt.Fprintf(out, "Link: %.0f bytes/s, or %.1f MB a day\n", r.all.linkBytes, r.all.linkBytes*(24*time.Hour).Seconds()/1e6)
	fmt.Fprintf(out, "From the start of a node process to a pod's traffic: %.1f to %.1f s\n\n",
		slices.Min(r.restarts).Seconds(), slices.Max(r.restarts).Seconds())
	for _, g := range r.goals() {
		fmt.Fprintf(table, "%s\t%.2f\t%s\n", g.name, g.ratio, results.Target{AtMost: g.atMost}.Verdict(g.ratio))
	}
	verdict := "met"
	if r.podWatches > 0 {
		verdict = "missed"
	}
	fmt.Fprintf(table, "Node processes' watches on all pods\t%d\tnone: %s\n\n", r.podWatches, verdict)
	table.Flush()
}
