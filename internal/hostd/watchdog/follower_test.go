// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"
)

// fakeMachine is the machine of its follower.
type fakeMachine struct {
	t        *testing.T
	follower *follower
	comparison
	files, restarts, retests int
	locked, ignoresRestart   bool
	compareErr, restartErr   error
	trials                   int
	trialErr                 error
	// duringTrial and duringRestart, if set, run in each trial and in each restart.
	duringTrial, duringRestart func()
}

// newFakeMachine returns a machine whose follower has handled the initial state.
func newFakeMachine(t *testing.T, own bool) *fakeMachine {
	m := newUnseenMachine(t, own)
	m.expect(5, 0, "")
	return m
}

// newUnseenMachine returns a machine whose follower has run no step.
func newUnseenMachine(t *testing.T, own bool) *fakeMachine {
	m := &fakeMachine{t: t, running: "1.7", installed: "1.7", own: own}
	m.follower = &follower{
		machine:  m,
		starts:   NewStartGate(),
		outdated: new(atomic.Pointer[string]),
		settled:  func() { m.retests++ },
		logger:   slog.New(slog.DiscardHandler),
	}
	return m
}

func (m *fakeMachine) Fingerprint(context.Context) string          { return fmt.Sprint(m.files, m.restarts) }
func (m *fakeMachine) PackageManagerRuns() bool                    { return m.locked }
func (m *fakeMachine) Compare(context.Context) (comparison, error) { return m.comparison, m.compareErr }

func (m *fakeMachine) Try(context.Context) error {
	m.trials++
	if m.duringTrial != nil {
		m.duringTrial()
	}
	return m.trialErr
}

func (m *fakeMachine) Restart(context.Context) error {
	if m.restartErr != nil {
		return m.restartErr
	}
	if m.duringRestart != nil {
		m.duringRestart()
	}
	m.restarts++
	if !m.ignoresRestart {
		m.running = m.installed
	}
	return nil
}

func (m *fakeMachine) install(version string) {
	m.installed = version
	m.files++
}

// expect runs some steps, and checks the number of all restarts and the report.
func (m *fakeMachine) expect(steps, restarts int, report string) {
	m.t.Helper()
	for range steps {
		m.follower.step(m.t.Context())
	}
	got := ptr.Deref(m.follower.outdated.Load(), "")
	if m.restarts != restarts || !strings.Contains(got, report) || (got == "") != (report == "") {
		m.t.Errorf("containerd has %d restarts and the report %q, want %d and %q", m.restarts, got, restarts, report)
	}
}

func TestOwnInstanceRestartsOnceThePackagesAreComplete(t *testing.T) {
	m := newFakeMachine(t, true)
	m.locked = true
	m.install("2.4")
	m.expect(100, 0, "")
	m.locked = false
	for range 5 { // an archive is being unpacked
		m.files++
		m.expect(1, 0, "")
	}
	m.expect(1, 1, "")
	m.expect(100, 1, "")
	m.install("1.7")
	m.expect(2, 2, "")
}

func TestChangeInTheFirstPeriodRequestsATest(t *testing.T) {
	m := newUnseenMachine(t, false)
	m.expect(1, 0, "")
	m.files++
	m.expect(5, 0, "")
	if m.retests != 1 {
		t.Errorf("the follower has requested %d tests, want 1", m.retests)
	}
}

func TestFailedComparisonIsRepeated(t *testing.T) {
	m := newFakeMachine(t, true)
	m.compareErr = errors.New("timed out")
	m.install("2.4")
	m.expect(maxAttempts, 0, "")
	m.compareErr = nil
	m.expect(1, 1, "")
}

func TestNewRuncIsTestedWithoutARestart(t *testing.T) {
	m := newFakeMachine(t, true)
	m.files++
	m.expect(100, 0, "")
	if m.retests != 1 {
		t.Errorf("the follower has requested %d tests", m.retests)
	}
}

func TestOwnersContainerdIsOnlyReported(t *testing.T) {
	m := newFakeMachine(t, false)
	m.install("2.4")
	m.expect(100, 0, "containerd 1.7 still runs, but its binary is now 2.4: restart it")
	m.running = "2.4"
	m.files++
	m.expect(2, 0, "")
}

// slowStarts is a runtime whose calls last as long as the container ID says.
type slowStarts struct {
	grpc.ClientConnInterface
	inFlight atomic.Int32
}

func (r *slowStarts) Invoke(_ context.Context, _ string, args, _ any, _ ...grpc.CallOption) error {
	r.inFlight.Add(1)
	defer r.inFlight.Add(-1)
	takes, err := time.ParseDuration(args.(*runtimeapi.StartContainerRequest).GetContainerId())
	time.Sleep(takes)
	return err
}

func TestRestartWaitsForTheStartsInFlightAndHoldsNewOnes(t *testing.T) {
	for name, tc := range map[string]struct {
		first, waits time.Duration
		interrupted  int32
	}{
		"overlapping starts": {first: 3 * time.Second, waits: 3 * time.Second},
		"a start that hangs": {first: time.Hour, waits: startsTimeout, interrupted: 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, runtime := newFakeMachine(t, true), &slowStarts{}
				client := runtimeapi.NewRuntimeServiceClient(m.follower.starts.Conn(runtime))
				var starts sync.WaitGroup
				defer starts.Wait()
				for delay, takes := range map[time.Duration]time.Duration{0: tc.first, time.Second: time.Minute} {
					starts.Go(func() {
						time.Sleep(delay)
						if _, err := client.StartContainer(t.Context(), &runtimeapi.StartContainerRequest{ContainerId: takes.String()}); err != nil {
							t.Error(err)
						}
					})
				}
				synctest.Wait()
				begin := time.Now()
				m.duringRestart = func() {
					time.Sleep(time.Second)
					if got := runtime.inFlight.Load(); got != tc.interrupted {
						t.Errorf("%d starts are in flight during the restart, want %d", got, tc.interrupted)
					}
				}
				m.install("2.4")
				m.expect(2, 1, "")
				if waited := time.Since(begin) - time.Second; waited != tc.waits {
					t.Errorf("the restart has waited for %s, want %s", waited, tc.waits)
				}
			})
		})
	}
}

func TestRejectedConfigurationIsReportedUntilItIsCorrected(t *testing.T) {
	const stepsPerMinute = 6
	m := newFakeMachine(t, true)
	m.trialErr = errors.New("conf.d/own.toml is invalid")
	m.install("2.4")
	m.expect(10*stepsPerMinute, 0, "conf.d/own.toml is invalid")
	if m.trials != 10 {
		t.Errorf("the follower has run %d trials in 10 minutes, want 10", m.trials)
	}
	m.trialErr = nil
	m.expect(stepsPerMinute, 1, "")
}

func TestBinaryThatIsReplacedDuringItsTrialGetsAnother(t *testing.T) {
	m := newFakeMachine(t, true)
	m.install("2.3")
	m.duringTrial = func() { m.install("2.4") }
	m.expect(2, 0, "")
	m.duringTrial = nil
	m.expect(2, 1, "")
	if m.trials != 2 {
		t.Errorf("the follower has run %d trials, want 2", m.trials)
	}
}

func TestFailedRestartIsReportedAndRepeated(t *testing.T) {
	m := newFakeMachine(t, true)
	m.restartErr = errors.New("the unit is masked")
	m.install("2.4")
	m.expect(100, 0, "the unit is masked")
	m.restartErr = nil
	m.expect(1, 1, "")
}

func TestRestartWithoutEffectIsNotRepeated(t *testing.T) {
	m := newFakeMachine(t, true)
	m.ignoresRestart = true
	m.install("2.4")
	m.expect(100, 1, "check ExecStart")
}

// lockVariable makes the test binary hold a lock until its stdin closes. A process does not see its own POSIX locks.
const lockVariable = "WATCHDOG_TEST_LOCK"

func TestPackageManagerRunsWhileItHoldsItsLock(t *testing.T) {
	if path := os.Getenv(lockVariable); path != "" {
		holdLock(t, path)
		return
	}
	path := filepath.Join(t.TempDir(), "lock")
	m := &localMachine{locks: []string{path + "-missing", path}}
	holder := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	holder.Env = append(os.Environ(), lockVariable+"="+path)
	stdin, stdinErr := holder.StdinPipe()
	stdout, stdoutErr := holder.StdoutPipe()
	if err := errors.Join(stdinErr, stdoutErr, holder.Start()); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != "locked\n" {
		t.Fatalf("the holder printed %q: %v", line, err)
	}
	if !m.PackageManagerRuns() {
		t.Error("the held lock was not found")
	}
	if err := errors.Join(stdin.Close(), holder.Wait()); err != nil {
		t.Fatal(err)
	}
	if m.PackageManagerRuns() {
		t.Error("the file counts as locked after its holder has exited")
	}
}

func holdLock(t *testing.T, path string) {
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := unix.FcntlFlock(file.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); err != nil {
		t.Fatal(err)
	}
	fmt.Println("locked")
	_, _ = os.Stdin.Read(make([]byte, 1)) // the read returns when the test closes the pipe
}
