// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// A result is the outcome of one suite. It counts top-level tests.
type result struct {
	suite           framework.Suite
	err             error
	took            time.Duration
	passed, skipped int
	failed          []string
	// failures describe each failure of a test, with its retry.
	failures []string
	// failedEvents are the files with the events of the failed runs.
	failedEvents []string
}

// add counts the run of a package, and the run that retried some of its tests. The latter is the zero value if there was none.
func (r *result) add(first, second packageRun) {
	failed := len(r.failed)
	for _, test := range first.tests {
		switch test.action {
		case actionPass:
			r.passed++
		case actionSkip:
			r.skipped++
		case actionFail:
			r.addFailure(test, second)
		}
	}
	retryPassedAll := len(second.tests) > 0 && len(r.failed) == failed
	if !retryPassedAll {
		r.err = cmp.Or(r.err, first.err)
	}
	r.err = cmp.Or(r.err, second.err)
	for _, run := range []packageRun{first, second} {
		if run.err != nil && run.events != "" {
			r.failedEvents = append(r.failedEvents, run.events)
		}
	}
}

func (r *result) addFailure(test testRun, second packageRun) {
	text := fmt.Sprintf("%s: fail at %.1f%% CPU steal", test.name, 100*test.steal)
	retry, retried := second.find(test.name)
	if retried {
		text += fmt.Sprintf("; retry: %s at %.1f%%", retry.action, 100*retry.steal)
	}
	r.failures = append(r.failures, text)
	if retry.action == actionPass {
		r.passed++
	} else {
		r.failed = append(r.failed, test.name)
	}
}

// String returns the suite's line in the summary, followed by one line per failure.
func (r result) String() string {
	return strings.Join(append([]string{r.line()}, r.failures...), "\n       ")
}

func (r result) line() string {
	line := fmt.Sprintf("%-10s %7s  %d passed, %d skipped", r.suite.Name, r.took.Round(time.Second), r.passed, r.skipped)
	switch {
	case len(r.failed) > 0:
		return fmt.Sprintf("FAIL %s, failed: %s", line, strings.Join(r.failed, ", "))
	case r.err != nil:
		return fmt.Sprintf("FAIL %s, %v", line, r.err)
	case r.passed+r.skipped == 0:
		return fmt.Sprintf("?    %-10s no test has run", r.suite.Name)
	}
	return "ok   " + line
}
