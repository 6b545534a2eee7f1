// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// The actions with which go tool test2json reports the end of a test.
const (
	actionPass = "pass"
	actionSkip = "skip"
	actionFail = "fail"
)

// event has the fields that a packageRun needs from a line of go tool test2json.
type event struct {
	Time                 time.Time
	Action, Test, Output string
}

// A testRun is one run of a top-level test.
type testRun struct {
	name, action string
	// steal is the stolen share of the CPU time while the test ran.
	steal float64
}

// A packageRun is one run of a test binary.
type packageRun struct {
	tests []testRun
	// complete means that the binary reached its verdict, and that its teardown succeeded. After a panic or a timeout, some tests have
	// no result.
	complete bool
	// events is the file with its events.
	events string
	err    error
}

// readRun reads the events of a test binary.
func readRun(events io.Reader, steal func(from, to time.Time) float64) packageRun {
	var run packageRun
	started := map[string]time.Time{}
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			run.err = fmt.Errorf("reading the events of the tests: %w", err)
			return run
		}
		if e.Test == "" && (e.Output == "PASS\n" || e.Output == "FAIL\n") {
			run.complete = true
		}
		if strings.HasPrefix(e.Output, framework.SuiteErrorPrefix) {
			run.complete = false
		}
		if e.Test == "" || strings.Contains(e.Test, "/") {
			continue
		}
		switch e.Action {
		case "run", "cont": // a parallel test only waits until it continues
			started[e.Test] = e.Time
		case actionPass, actionSkip, actionFail:
			run.tests = append(run.tests, testRun{name: e.Test, action: e.Action, steal: steal(started[e.Test], e.Time)})
		}
	}
	return run
}

// retryable returns the tests that failed under high steal. An incomplete run has none, because a retry would hide its other faults.
func (p packageRun) retryable() (names []string) {
	for _, test := range p.tests {
		if p.complete && test.action == actionFail && test.steal > highSteal {
			names = append(names, test.name)
		}
	}
	return names
}

func (p packageRun) find(name string) (testRun, bool) {
	i := slices.IndexFunc(p.tests, func(test testRun) bool { return test.name == name })
	if i < 0 {
		return testRun{}, false
	}
	return p.tests[i], true
}
