// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command e2e runs the end-to-end suites for make e2e. It builds all artifacts and test binaries first, continues after a failure, and
// ends with one line per suite. The events of each package, with the time of each test, stay in bin/e2e/PACKAGE.json.
//
// A test that fails under high CPU steal runs once more, with its events in bin/e2e/PACKAGE-retry.json. Nothing else is retried.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

type options struct {
	suites          string
	short, shared   bool
	verbose         bool
	run, skip       string
	count, parallel int
	// retry is not a flag. It marks the second run of the tests that failed under CPU steal.
	retry bool
}

func main() {
	var o options
	flag.StringVar(&o.suites, "suite", "", "suites to run, separated by commas; all if empty")
	flag.BoolVar(&o.short, "short", false, "leave out the long tests")
	flag.BoolVar(&o.shared, "shared", false, "leave out the suites that always run alone, unless -suite names them")
	flag.BoolVar(&o.verbose, "v", false, "print the log of each test")
	flag.StringVar(&o.run, "run", "", "run only the tests that match, as with go test")
	flag.StringVar(&o.skip, "skip", "", "leave out the tests that match, as with go test")
	flag.IntVar(&o.count, "count", 1, "run each test this many times")
	flag.IntVar(&o.parallel, "parallel", 0, "run this many tests of a suite at the same time, in place of the suite's default")
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "e2e: unexpected argument %q: select suites with SUITE=NAME, and tests with ARGS='-run PATTERN'\n", flag.Arg(0))
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) (err error) {
	begin := time.Now()
	suites, err := selectSuites(o)
	if err != nil {
		return err
	}
	restore, err := framework.PrepareMachine(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, restore()) }()
	if err := framework.BuildArtifacts(ctx, suites, o.short); err != nil {
		return err
	}
	if err := buildTests(ctx, suites); err != nil {
		return err
	}
	buildTime := time.Since(begin)

	window := quickWindow
	if !o.short {
		window = fullWindow
		isolateHeavy(suites)
	}
	newWatcher := func() func() bool { return (&idleWatcher{window: window}).hasRoom }
	history, stopRecording := recordCPU()
	defer stopRecording()
	results := runSuites(suites, newWatcher, func(suite framework.Suite) result {
		return runSuite(suite, o, func(dir, events string, o options) packageRun { return runPackage(ctx, dir, events, o, history) })
	})
	if ctx.Err() != nil {
		return errors.New("interrupted: the next run or make clean removes the testbeds")
	}
	printFailures(ctx, results)
	fmt.Printf("\n%s in all, of which %s for builds\n", time.Since(begin).Round(time.Second), buildTime.Round(time.Second))
	for _, r := range results {
		fmt.Println(r)
	}
	return verdict(results)
}

// verdict returns an error if a suite has failed, or if no test has run.
func verdict(results []result) error {
	tests := 0
	for _, r := range results {
		if r.err != nil {
			return fmt.Errorf("the suite %s has failed", r.suite.Name)
		}
		tests += r.passed + r.skipped
	}
	if tests == 0 {
		return errors.New("no test has run: check the pattern of -run, and that the test is in one of the selected suites")
	}
	return nil
}

// selectSuites returns the named suites, or else all without their own target that the options -short and -shared leave.
func selectSuites(o options) (suites []framework.Suite, err error) {
	if o.suites == "" {
		leftOut := func(s framework.Suite) bool { return s.OwnTarget || o.short && s.Long || o.shared && s.Alone }
		return slices.DeleteFunc(framework.Suites(), leftOut), nil
	}
	for name := range strings.SplitSeq(o.suites, ",") {
		suite, err := framework.SuiteNamed(name)
		if err != nil {
			return nil, err
		}
		suites = append(suites, suite)
	}
	return suites, nil
}
