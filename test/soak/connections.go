// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

// hazards are the faults that concern the clients' connections, apart from a host's power losses.
type hazards struct {
	// released lasts while a process of the last release may run, which has only flows.
	released period
	// rolledForward means that Helm has returned from the rollback to the working tree.
	rolledForward bool
	// workerLosses are the power losses of the worker with the workloads' pods.
	workerLosses []period
	// kills are the times of the SIGKILLs of the processes that forward packets.
	kills []time.Time
}

// A hazardLog is safe for concurrent use.
type hazardLog struct {
	mu      sync.Mutex
	hazards hazards
}

func (l *hazardLog) update(change func(*hazards)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.hazards)
}

func (l *hazardLog) snapshot() hazards {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.hazards
}

// observeReleasedProcesses records when the gateways and the edge hosts have followed the end of the rollback.
func (r *run) observeReleasedProcesses(ctx context.Context) {
	if h := r.hazards.snapshot(); !h.rolledForward || !h.released.to.IsZero() {
		return
	}
	if r.releaseSettled(ctx) == nil && r.edgeNodesSettled(ctx) == nil {
		r.hazards.update(func(h *hazards) { h.released.to = time.Now() })
		r.report.logf("all processes are of the working tree again")
	}
}

// checkConnections checks the connections that were opened since begin. It must precede the deletion of their servers.
func (r *run) checkConnections(begin time.Time) error {
	events, err := r.journal.Events()
	if err != nil {
		return err
	}
	events = slices.DeleteFunc(events, func(e journal.Event) bool { return e.Time.Before(begin) })
	outlived, found := checkHeldConnections(events, r.hazards.snapshot(), r.disruptionsByNode(), time.Now())
	r.report.add(found...)
	r.report.logf("connections have outlived a SIGKILL %d times", outlived)
	return nil
}

// serverNodes are the nodes of echoTargets.
var serverNodes = map[string]string{appEcho: nodes.Worker, sentinel(0): edgeNode(0), sentinel(1): edgeNode(1)}

// checkHeldConnections checks the connections between a host and the cluster, and counts how often one has carried data after a kill.
func checkHeldConnections(events []journal.Event, h hazards, disrupted map[string]disruptions, now time.Time) (outlived int, found []violation) {
	type key struct{ uid, target string }
	lastSign := map[key]time.Time{}
	opened := map[key]time.Time{}
	for _, e := range events {
		k, server := key{e.UID, e.Subject}, serverNodes[e.Subject]
		if (e.Node == nodes.Worker) == (server == nodes.Worker) {
			continue
		}
		switch {
		case e.Kind == journal.Connected:
			opened[k], lastSign[k] = e.Time, e.Time
		case opened[k].IsZero():
		case e.Kind == journal.Echoed:
			for _, kill := range h.kills {
				if kill.After(lastSign[k]) && !kill.After(e.Time) {
					outlived++
				}
			}
			lastSign[k] = e.Time
		case e.Kind == journal.Broken:
			excuses := slices.Concat(h.workerLosses, disrupted[e.Node].powerLosses, disrupted[server].powerLosses)
			if !h.released.from.IsZero() {
				excuses = append(excuses, period{h.released.from, cmp.Or(h.released.to, now)})
			}
			if !overlaps(excuses, opened[k], e.Time) {
				found = append(found, violated(checkConnections, "the connection of pod %s to %s from %s ended at %s",
					e.Pod, e.Subject, timestamp(opened[k]), timestamp(e.Time)))
			}
		}
	}
	return outlived, found
}
