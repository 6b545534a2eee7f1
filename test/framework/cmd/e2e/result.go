// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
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
}

// event has the fields that a result needs from a line of go tool test2json.
type event struct{ Action, Test string }

func (r *result) countFile(name string) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return r.count(file)
}

func (r *result) count(events io.Reader) error {
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return fmt.Errorf("reading the events of the suite %s: %w", r.suite.Name, err)
		}
		if e.Test == "" || strings.Contains(e.Test, "/") {
			continue
		}
		switch e.Action {
		case "pass":
			r.passed++
		case "skip":
			r.skipped++
		case "fail":
			r.failed = append(r.failed, e.Test)
		}
	}
	return nil
}

// String returns the suite's line in the summary.
func (r result) String() string {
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
