// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/repo"
)

// packageTimeout ends a package that hangs. It is twice what a suite may take on 2 CPUs.
const packageTimeout = 30 * time.Minute

func testBinary(dir string) string { return framework.OutputPath("tests", filepath.Base(dir)+".test") }

func eventsFile(dir string) string { return framework.OutputPath(filepath.Base(dir) + ".json") }

func command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = repo.Path()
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
		if ctx.Err() != nil {
			break
		}
		runErr := runPackage(ctx, dir, o)
		countErr := r.countFile(eventsFile(dir))
		r.err = cmp.Or(r.err, runErr, countErr)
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
	report := []string{"--format", format, "--hide-summary=all", "--jsonfile", eventsFile(dir), "--raw-command", "--"}
	test := []string{"go", "tool", "test2json", "-t", "-p", filepath.Base(dir), testBinary(dir)}
	cmd := command(ctx, "gotestsum", slices.Concat(report, test, o.testFlags())...)
	// The test binary is a descendant of gotestsum, and the testbed's processes exit with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Dir = repo.Path(dir)
	cmd.Env = append(cmd.Environ(), "TOMBOLO_E2E=1", framework.PreparedVariable+"=1")
	return cmd.Run()
}

func (o options) testFlags() []string {
	timeout := time.Duration(o.count) * packageTimeout
	flags := []string{
		"-test.v=test2json",
		"-test.run=" + o.run,
		"-test.skip=" + o.skip,
		"-test.short=" + strconv.FormatBool(o.short),
		"-test.count=" + strconv.Itoa(o.count),
		"-test.timeout=" + timeout.String(),
	}
	if o.parallel > 0 {
		flags = append(flags, "-test.parallel="+strconv.Itoa(o.parallel))
	}
	return flags
}

// printFailures repeats the logs of the failed tests.
func printFailures(ctx context.Context, results []result) {
	var files []string
	for _, r := range results {
		if r.err == nil {
			continue
		}
		for _, dir := range r.suite.Packages() {
			files = append(files, eventsFile(dir))
		}
	}
	if len(files) == 0 {
		return
	}
	args := append([]string{"--format=none", "--hide-summary=skipped", "--raw-command", "--", "cat"}, files...)
	_ = command(ctx, "gotestsum", args...).Run() // the results already have the failures
}
