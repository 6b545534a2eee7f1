// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// packageTimeout ends a package that hangs. It is twice what a suite may take on 2 CPUs.
const packageTimeout = 30 * time.Minute

func testBinary(dir string) string { return framework.OutputPath("tests", filepath.Base(dir)+".test") }

func eventsFile(dir string) string { return framework.OutputPath(filepath.Base(dir) + ".json") }

func command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = framework.RepositoryPath()
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd
}

// buildTests links the test binaries that are not up to date.
func buildTests(ctx context.Context, suites []framework.Suite) error {
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", framework.OutputPath("tests") + "/"}
	for _, suite := range suites {
		for _, dir := range suite.Packages() {
			args = append(args, "./"+dir)
		}
	}
	if err := command(ctx, "go", args...).Run(); err != nil {
		return fmt.Errorf("building the tests: %w", err)
	}
	return nil
}

// runSuite runs the suite's packages one after the other.
func runSuite(ctx context.Context, suite framework.Suite, o options) result {
	r := result{suite: suite}
	begin := time.Now()
	for _, dir := range suite.Packages() {
		r.err = errors.Join(r.err, runPackage(ctx, dir, o), r.countFile(eventsFile(dir)))
	}
	r.took = time.Since(begin)
	return r
}

func runPackage(ctx context.Context, dir string, o options) error {
	if err := os.RemoveAll(eventsFile(dir)); err != nil {
		return err
	}
	format := "testname"
	if o.verbose {
		format = "standard-verbose"
	}
	cmd := command(ctx, "gotestsum", "--format", format, "--hide-summary=all", "--jsonfile", eventsFile(dir), "--raw-command", "--",
		"go", "tool", "test2json", "-t", "-p", filepath.Base(dir), testBinary(dir), "-test.v=test2json",
		"-test.timeout="+packageTimeout.String(), "-test.short="+strconv.FormatBool(o.short), "-test.run="+o.run)
	cmd.Dir = framework.RepositoryPath(dir)
	cmd.Env = append(cmd.Environ(), "TOMBOLO_E2E=1", framework.PreparedVariable+"=1")
	return cmd.Run()
}

// printFailures repeats the logs of the failed tests.
func printFailures(ctx context.Context, results []result) {
	args := []string{"--format=none", "--hide-summary=skipped", "--raw-command", "--", "cat"}
	for _, r := range results {
		if r.err == nil {
			continue
		}
		for _, dir := range r.suite.Packages() {
			args = append(args, eventsFile(dir))
		}
	}
	_ = command(ctx, "gotestsum", args...).Run() // the results already have the failures
}
