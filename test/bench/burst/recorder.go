// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"maps"
	"slices"
	"sync"
	"time"
)

// A result is what a cell has measured. Its durations are stored in nanoseconds.
type result struct {
	Trace string `json:"trace"`
	Seed  uint64 `json:"seed"`
	Side  string `json:"side"`
	// Waits has one entry for each Job. Unstarted counts those whose wait had not ended at the horizon.
	Waits     []time.Duration `json:"waits"`
	Unstarted int             `json:"unstarted"`
	Machines  []span          `json:"machines"`
	// Calls counts the calls to the cloud by their verb.
	Calls map[string]int `json:"calls"`
	// Load is the load average at the last Job's arrival.
	Load string `json:"load"`
}

// A recorder collects the events of a cell. It is safe for concurrent use.
type recorder struct {
	mu    sync.Mutex
	start time.Time
	jobs  []progress
	// existing has the creation times of the machines that have not been deleted.
	existing map[string]time.Duration
	deleted  []span
	calls    map[string]int
}

// progress is the state of one Job.
type progress struct {
	created, started    time.Duration
	unbound, unfinished int
}

func newRecorder(t trace) *recorder {
	r := &recorder{start: time.Now(), existing: map[string]time.Duration{}, calls: map[string]int{}}
	for _, j := range t.jobs {
		r.jobs = append(r.jobs, progress{unbound: j.pods, unfinished: j.pods})
	}
	return r
}

// record calls change under the lock, with the time since the start of the trace.
func (r *recorder) record(change func(now time.Duration)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(time.Since(r.start))
}

// begin starts the trace's clock, and forgets the calls of the set-up.
func (r *recorder) begin() {
	r.record(func(time.Duration) {
		r.start = time.Now()
		clear(r.calls)
	})
}

func (r *recorder) now() (elapsed time.Duration) {
	r.record(func(now time.Duration) { elapsed = now })
	return elapsed
}

func (r *recorder) jobCreated(index int) {
	r.record(func(now time.Duration) { r.jobs[index].created = now })
}

func (r *recorder) podBound(index int) {
	r.record(func(now time.Duration) {
		r.jobs[index].started = now
		r.jobs[index].unbound--
	})
}

func (r *recorder) podFinished(index int) {
	r.record(func(time.Duration) { r.jobs[index].unfinished-- })
}

func (r *recorder) called(verb string) {
	r.record(func(time.Duration) { r.calls[verb]++ })
}

func (r *recorder) machineCreated(name string, ago time.Duration) {
	r.record(func(now time.Duration) { r.existing[name] = now - ago })
}

func (r *recorder) machineDeleted(name string) {
	r.record(func(now time.Duration) {
		r.deleted = append(r.deleted, span{From: r.existing[name], To: now})
		delete(r.existing, name)
	})
}

// over reports whether the cell has ended.
func (r *recorder) over() (over bool) {
	r.record(func(now time.Duration) {
		working := slices.ContainsFunc(r.jobs, func(p progress) bool { return p.unfinished > 0 })
		over = now >= horizon || !working && len(r.existing) == 0
	})
	return over
}

// fill sets the measurements of a result. The waits and the machines that have not ended count until now.
func (r *recorder) fill(into *result) {
	r.record(func(now time.Duration) {
		for _, p := range r.jobs {
			if p.unbound > 0 {
				p.started = now
				into.Unstarted++
			}
			into.Waits = append(into.Waits, p.started-p.created)
		}
		into.Machines = slices.Clone(r.deleted)
		for _, from := range r.existing {
			into.Machines = append(into.Machines, span{From: from, To: now})
		}
		into.Calls = maps.Clone(r.calls)
	})
}
