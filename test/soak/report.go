// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
)

// A check is a property that a run must have.
type check string

const (
	checkDeletion    check = "no pod is deleted while it runs"
	checkOverlap     check = "no container runs twice at once"
	checkStop        check = "no healthy container is stopped"
	checkPreStop     check = "preStop runs exactly once"
	checkRelease     check = "no pod stops before its replacement's image is on the host"
	checkStatus      check = "a status never goes back"
	checkDelay       check = "a broken pod delays no other"
	checkSecret      check = "no Secret is on a disk, in a log or in an event"
	checkOwner       check = "the owner's objects stay"
	checkConvergence check = "the cluster converges"
	checkDecision    check = "only a decision destroys pods, Nodes and machines"
	checkOthers      check = "a blocked host changes nothing for the other nodes"
	checkTraffic     check = "the pods' traffic needs no API server"
	checkMachines    check = "no machine is left over"
	checkWrites      check = "no acknowledged write is lost"
	checkStreams     check = "no connection corrupts its bytes"
	checkConnections check = "a connection outlives Tombolo's processes"
	checkLeftovers   check = "no object is left over on a host"
	checkGoroutines  check = "goroutines return to their level"
	checkFiles       check = "file descriptors return to their level"
	checkHeap        check = "the live heap returns to its level"
)

var allChecks = []check{
	checkDeletion, checkOverlap, checkStop, checkPreStop, checkStatus, checkDelay, checkSecret, checkOwner, checkConvergence, checkDecision,
	checkOthers, checkTraffic, checkMachines, checkWrites, checkStreams, checkLeftovers, checkGoroutines, checkFiles, checkHeap,
	checkRelease, checkConnections,
}

// A violation is one failure of a check.
type violation struct {
	check  check
	detail string
}

func violated(c check, format string, args ...any) violation {
	return violation{check: c, detail: fmt.Sprintf(format, args...)}
}

func (v violation) String() string { return fmt.Sprintf("FAIL %s: %s", v.check, v.detail) }

// A report prints the timeline of a run, and collects its violations. It is safe for concurrent use.
type report struct {
	out io.Writer

	mu         sync.Mutex
	violations []violation
}

func newReport(out io.Writer) *report { return &report{out: out} }

// logf adds a line to the timeline.
func (r *report) logf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintln(r.out, timestamp(time.Now()), fmt.Sprintf(format, args...))
}

// timestamp formats a time in UTC, like the logs.
func timestamp(t time.Time) string { return t.UTC().Format("15:04:05.000") }

// add records the violations that are new.
func (r *report) add(violations ...violation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range violations {
		if !slices.Contains(r.violations, v) {
			r.violations = append(r.violations, v)
			fmt.Fprintln(r.out, timestamp(time.Now()), v)
		}
	}
}

// err lists the violations, or is nil.
func (r *report) err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []error
	for _, v := range r.violations {
		all = append(all, errors.New(v.String()))
	}
	return errors.Join(all...)
}

// requireAllFailed returns an error unless every check has a violation.
func (r *report) requireAllFailed() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var passed []string
	for _, c := range allChecks {
		if !slices.ContainsFunc(r.violations, func(v violation) bool { return v.check == c }) {
			passed = append(passed, string(c))
		}
	}
	if len(passed) > 0 {
		return fmt.Errorf("these checks missed the sabotage: %s", strings.Join(passed, "; "))
	}
	return nil
}
