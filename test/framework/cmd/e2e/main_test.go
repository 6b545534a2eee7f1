// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// always returns a constructor of watchers that all use hasRoom.
func always(hasRoom func() bool) func() func() bool {
	return func() func() bool { return hasRoom }
}

func TestAloneSuitesRunFirstAndAFailureStopsNoSuite(t *testing.T) {
	suites := []framework.Suite{{Name: "pod"}, {Name: "broken", Alone: true}, {Name: "pool"}, {Name: "timing", Alone: true}}
	var finished atomic.Int32
	results := runSuites(suites, always(func() bool { return true }), func(suite framework.Suite) result {
		defer finished.Add(1)
		if !suite.Alone && finished.Load() < 2 {
			t.Errorf("%s started after %d of 2 suites that run alone", suite.Name, finished.Load())
		}
		if suite.Name == "broken" {
			return result{suite: suite, err: errors.New("exit status 1")}
		}
		return result{suite: suite}
	})
	for i, r := range results {
		if r.suite.Name != suites[i].Name || (r.err != nil) != (r.suite.Name == "broken") {
			t.Errorf("the result of %s is %v", suites[i].Name, r)
		}
	}
}

func TestHeavySuiteRunsAloneOnIdleCPUs(t *testing.T) {
	suites := []framework.Suite{{Name: "pod"}, {Name: "autoscale", Heavy: true}}
	isolateHeavy(suites)
	var heavyFinished atomic.Bool
	runSuites(suites, always(func() bool { return true }), func(suite framework.Suite) result {
		if suite.Heavy {
			heavyFinished.Store(true)
		} else if !heavyFinished.Load() {
			t.Errorf("%s started before the heavy suite had finished", suite.Name)
		}
		return result{}
	})
}

func TestSummaryNamesTheFailedTests(t *testing.T) {
	r := result{suite: framework.Suite{Name: "pod"}, took: 90 * time.Second}
	run := readRun(strings.NewReader(`{"Action":"pass","Test":"TestA"}
{"Action":"skip","Test":"TestB"}
{"Action":"fail","Test":"TestC/step"}
{"Action":"fail","Test":"TestC"}
{"Action":"fail"}`), new(cpuHistory).steal)
	r.add(run, packageRun{})
	want := "FAIL pod          1m30s  1 passed, 1 skipped, failed: TestC\n       TestC: fail at 0.0% CPU steal"
	if run.err != nil || r.String() != want {
		t.Errorf("the summary is %q (%v), want %q", r, run.err, want)
	}
}

func TestSummaryOfASuiteWithoutTestsIsNotOK(t *testing.T) {
	r := result{suite: framework.Suite{Name: "pod"}}
	if want := "?    pod        no test has run"; r.String() != want {
		t.Errorf("the line is %q, want %q", r, want)
	}
}

func TestUnknownSuiteIsRejectedWithTheKnownOnes(t *testing.T) {
	if _, err := selectSuites(options{suites: "pod,pools"}); err == nil || !strings.Contains(err.Error(), "plugins, pool,") {
		t.Errorf("got %v, want an error that lists the suites", err)
	}
}

func TestSuitesRunOneAtATimeOnBusyCPUs(t *testing.T) {
	var running, samples atomic.Int32
	busy := func() bool {
		samples.Add(1)
		return false
	}
	runSuites([]framework.Suite{{Name: "pod"}, {Name: "pool"}}, always(busy), func(suite framework.Suite) result {
		defer running.Add(-1)
		if running.Add(1) > 1 {
			t.Errorf("%s runs beside another suite", suite.Name)
		}
		for suite.Name == "pod" && samples.Load() < 3 {
			runtime.Gosched()
		}
		return result{}
	})
}

func TestRunWithoutAnyTestFails(t *testing.T) {
	if err := verdict([]result{{}, {}}); err == nil {
		t.Error("two suites without tests have passed")
	}
	if err := verdict([]result{{}, {passed: 1}}); err != nil {
		t.Errorf("a pattern that matches in only one suite has failed: %v", err)
	}
}

func TestOnlyALastingLullMakesRoom(t *testing.T) {
	w := idleWatcher{window: fullWindow}
	var now cpuTimes
	// secondsUntilRoom returns 0 if there is no room within the limit.
	secondsUntilRoom := func(idle float64, limit int) int {
		for second := 1; second <= limit; second++ {
			now = cpuTimes{idle: now.idle + idle, total: now.total + 1}
			if w.add(now) {
				return second
			}
		}
		return 0
	}
	if got := secondsUntilRoom(0, 100); got != 0 {
		t.Errorf("busy CPUs have room after %d s", got)
	}
	if got := secondsUntilRoom(1, 100); got != 11 {
		t.Errorf("idle CPUs have room after %d s, want 11", got)
	}
	w = idleWatcher{window: fullWindow}
	if got := secondsUntilRoom(1, 100); got != fullWindow.seconds+1 {
		t.Errorf("the next suite has room after %d s, want a whole new window", got)
	}
}

func TestStealHoldsBackAFurtherSuite(t *testing.T) {
	for name, window := range map[string]window{"full": fullWindow, "quick": quickWindow} {
		for steal, want := range map[float64]bool{0.05: true, 0.2: false} {
			w := idleWatcher{window: window}
			var room bool
			for second := range 100 {
				total := float64(second)
				room = w.add(cpuTimes{idle: total / 2, steal: total * steal, total: total})
			}
			if room != want {
				t.Errorf("half idle CPUs with a steal of %v have room in the %s window: %t, want %t", steal, name, room, want)
			}
		}
	}
}

func TestSharedLeavesOutOnlyTheSuitesThatAlwaysRunAlone(t *testing.T) {
	names := func(o options) (names []string) {
		suites, err := selectSuites(o)
		framework.Must(t, err)
		for _, suite := range suites {
			names = append(names, suite.Name)
		}
		return names
	}
	shared := names(options{short: true, shared: true})
	leftOut := slices.DeleteFunc(names(options{short: true}), func(name string) bool { return slices.Contains(shared, name) })
	if want := []string{"timing", "testbed"}; !slices.Equal(leftOut, want) {
		t.Errorf("-shared leaves out %v, want %v", leftOut, want)
	}
}
