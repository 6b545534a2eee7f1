// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// completeRun returns the run of a binary that reached its verdict.
func completeRun(tests ...testRun) packageRun {
	run := packageRun{tests: tests, complete: true}
	if slices.ContainsFunc(tests, func(test testRun) bool { return test.action == actionFail }) {
		run.err = errors.New("exit status 1")
	}
	return run
}

func TestOnlyAFailureUnderHighStealIsRetried(t *testing.T) {
	stolen, quiet := testRun{"TestA", actionFail, 0.34}, testRun{"TestB", actionFail, 0.10}
	passedRetry := completeRun(testRun{"TestA", actionPass, 0.02})
	crash := packageRun{tests: []testRun{stolen}, err: errors.New("exit status 2")}
	for _, tc := range []struct {
		name  string
		count int
		runs  []packageRun
		want  []string
	}{
		{"the retry passes", 1, []packageRun{completeRun(stolen, testRun{"TestC", actionPass, 0.5}), passedRetry},
			[]string{"ok ", "2 passed", "TestA: fail at 34.0% CPU steal; retry: pass at 2.0%"}},
		{"the retry fails under steal too", 1, []packageRun{completeRun(stolen), completeRun(stolen)},
			[]string{"FAIL ", "TestA: fail at 34.0% CPU steal; retry: fail at 34.0%"}},
		{"the retry skips", 1, []packageRun{completeRun(stolen), completeRun(testRun{"TestA", actionSkip, 0})},
			[]string{"FAIL ", "retry: skip"}},
		{"the retry does not start", 1, []packageRun{completeRun(stolen), {err: errors.New("exit status 1")}}, []string{"FAIL "}},
		{"the steal is not above the limit", 1, []packageRun{completeRun(quiet)}, []string{"FAIL ", "TestB: fail at 10.0% CPU steal"}},
		{"another test fails without steal", 1, []packageRun{completeRun(stolen, quiet), passedRetry},
			[]string{"FAIL ", "failed: TestB\n", "retry: pass"}},
		{"the binary crashes", 1, []packageRun{crash}, []string{"FAIL "}},
		{"the count is above 1", 3, []packageRun{completeRun(stolen)}, []string{"FAIL "}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			started := 0
			r := runSuite(framework.Suite{Name: "pod"}, options{count: tc.count}, func(_, _ string, o options) packageRun {
				started++
				if started > len(tc.runs) {
					t.Fatalf("the package runs %d times, want %d", started, len(tc.runs))
				}
				if started > 1 && (o.run != "^(TestA)$" || !o.retry) {
					t.Errorf("the second run has the options %+v, want a retry of only TestA", o)
				}
				return tc.runs[started-1]
			})
			if started != len(tc.runs) {
				t.Errorf("the package ran %d times, want %d", started, len(tc.runs))
			}
			for _, want := range tc.want {
				if !strings.Contains(r.String(), want) {
					t.Errorf("the summary %q lacks %q", r, want)
				}
			}
			if err := verdict([]result{r}); (err == nil) != (tc.want[0] == "ok ") {
				t.Errorf("the verdict is %v for the summary %q", err, r)
			}
		})
	}
}

func TestStealOfATestCountsOnlyWhileItRan(t *testing.T) {
	// The hypervisor takes 40% of the CPU time from second 10 to second 20.
	var history cpuHistory
	for second := range 31 {
		stolen := min(max(second-10, 0), 10)
		history.add(time.Unix(int64(second), 0), cpuTimes{steal: float64(40 * stolen), total: float64(100 * second)})
	}
	const events = `{"Time":"1970-01-01T00:00:00Z","Action":"run","Test":"TestParallel"}
{"Time":"1970-01-01T00:00:00Z","Action":"pause","Test":"TestParallel"}
{"Time":"1970-01-01T00:00:10.5Z","Action":"run","Test":"TestSerial"}
{"Time":"1970-01-01T00:00:19.5Z","Action":"fail","Test":"TestSerial"}
{"Time":"1970-01-01T00:00:20Z","Action":"cont","Test":"TestParallel"}
{"Time":"1970-01-01T00:00:30Z","Action":"fail","Test":"TestParallel"}
`
	if run := readRun(strings.NewReader(events), history.steal); run.complete {
		t.Error("a run without a verdict counts as complete")
	}
	const verdict = `{"Action":"output","Output":"FAIL\n"}`
	const teardown = `{"Action":"output","Output":"` + framework.SuiteErrorPrefix + `a mount is busy\n"}`
	if run := readRun(strings.NewReader(events+verdict+teardown), history.steal); run.complete {
		t.Error("a run whose teardown has failed counts as complete")
	}
	run := readRun(strings.NewReader(events+verdict), history.steal)
	want := []testRun{{"TestSerial", actionFail, 0.4}, {"TestParallel", actionFail, 0}}
	if !run.complete || !slices.Equal(run.tests, want) {
		t.Errorf("the run is %+v, want a complete one with %+v", run, want)
	}
}

func TestStealIsAPartOfTheCPUTime(t *testing.T) {
	got := parseCPUTimes("cpu  40 1 9 20 5 2 3 20 7 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n")
	if want := (cpuTimes{idle: 25, steal: 20, total: 100}); got != want {
		t.Errorf("the times are %+v, want %+v", got, want)
	}
}
