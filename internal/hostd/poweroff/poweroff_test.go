// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poweroff

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// fakeRuntime has containers that run until StopContainer is called. The container "hung" never exits.
type fakeRuntime struct {
	grpc.ClientConnInterface
	mu      sync.Mutex
	running []*runtimeapi.Container
	stopped map[string]time.Duration
	// finished has the exit times of the containers that are listed as exited.
	finished map[string]time.Time
}

func (*fakeRuntime) Invoke(context.Context, string, any, any, ...grpc.CallOption) error { return nil }

func (r *fakeRuntime) SelectContainers(context.Context, map[string]string) ([]*runtimeapi.Container, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.running), nil
}

func (r *fakeRuntime) ContainerStatus(_ context.Context, id string) (*runtimeapi.ContainerStatus, error) {
	if at, ok := r.finished[id]; ok {
		return &runtimeapi.ContainerStatus{
			Id: id, State: runtimeapi.ContainerState_CONTAINER_EXITED, FinishedAt: at.UnixNano(), Labels: container(id, "30").Labels,
		}, nil
	}
	return &runtimeapi.ContainerStatus{State: runtimeapi.ContainerState_CONTAINER_RUNNING}, nil
}

func (r *fakeRuntime) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	if id == "hung" {
		<-ctx.Done()
		return ctx.Err()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped[id] = grace
	r.running = slices.DeleteFunc(r.running, func(c *runtimeapi.Container) bool { return c.GetId() == id })
	return nil
}

func container(id, grace string) *runtimeapi.Container {
	return &runtimeapi.Container{
		Id:          id,
		State:       runtimeapi.ContainerState_CONTAINER_RUNNING,
		Labels:      map[string]string{cri.LabelCluster: "cluster", cri.LabelNode: "node", cri.LabelPodUID: "uid"},
		Annotations: map[string]string{cri.AnnotationPodTerminationGrace: grace},
	}
}

func newHandler(t *testing.T, running ...*runtimeapi.Container) (*Handler, *fakeRuntime) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "uid"), 0o700); err != nil {
		t.Fatal(err)
	}
	runtime := &fakeRuntime{running: running, stopped: map[string]time.Duration{}}
	return &Handler{opts: Options{PodsDir: dir, Runtime: runtime, Clock: clock.RealClock{}, Logger: slog.New(slog.DiscardHandler)}}, runtime
}

// fakeSystemd replaces systemd's commands with shell scripts.
func fakeSystemd(t *testing.T, systemdRun, systemctl string) {
	t.Helper()
	dir := t.TempDir()
	for name, script := range map[string]string{"systemd-run": systemdRun, "systemctl": systemctl} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
}

const (
	stoppedScope = "echo; read line"
	rebootJobs   = "echo 7 shutdown.target start waiting"
)

func TestShutdownStopsOnlyTheHostsContainersAndRejectsStarts(t *testing.T) {
	foreign, otherRoot := container("foreign", "30"), container("other-root", "30")
	foreign.Labels = nil
	otherRoot.Labels[cri.LabelPodUID] = "other"
	h, runtime := newHandler(t, container("short", "0"), container("usual", "30"), container("long", "3600"), foreign, otherRoot)
	fakeSystemd(t, stoppedScope, rebootJobs)
	h.run(t.Context())
	if diff := cmp.Diff(map[string]time.Duration{"short": minGrace, "usual": 30 * time.Second, "long": maxGrace}, runtime.stopped); diff != "" {
		t.Errorf("grace periods (-want +got):\n%s", diff)
	}
	err := h.Conn(runtime).Invoke(t.Context(), runtimeapi.RuntimeService_StartContainer_FullMethodName, nil, nil)
	if status.Code(err) != codes.Unavailable {
		t.Errorf("a start returns %v, want Unavailable", err)
	}
}

func TestContainerThatAShutdownStopsDoesNotCountAsSuccessful(t *testing.T) {
	h, runtime := newHandler(t, container("interrupted", "30"))
	h.stopContainers(t.Context(), nil, time.Now())
	afterBoot := &Handler{opts: h.opts}
	for id, want := range map[string]int32{"interrupted": 255, "completed": 0} {
		response := &runtimeapi.ContainerStatusResponse{Status: &runtimeapi.ContainerStatus{
			Id: id, State: runtimeapi.ContainerState_CONTAINER_EXITED, Labels: container(id, "30").Labels,
		}}
		err := afterBoot.Conn(runtime).Invoke(t.Context(), runtimeapi.RuntimeService_ContainerStatus_FullMethodName, nil, response)
		if got := response.Status.ExitCode; err != nil || got != want {
			t.Errorf("container %s has the exit code %d, want %d: %v", id, got, want, err)
		}
	}
}

func TestContainerThatAShutdownStopsIsMarkedWhateverItsExitCode(t *testing.T) {
	h, _ := newHandler(t, container("interrupted", "30"))
	h.stopContainers(t.Context(), nil, time.Now())
	for _, c := range []struct {
		id           string
		code, result int32
		marked       bool
	}{{"interrupted", 0, 255, true}, {"interrupted", 143, 143, true}, {"crashed", 1, 1, false}} {
		exit := &runtimeapi.ContainerStatus{
			Id: c.id, State: runtimeapi.ContainerState_CONTAINER_EXITED, ExitCode: c.code, Labels: container(c.id, "30").Labels,
		}
		h.correctExit(exit)
		if facts := cri.ContainerFacts(exit); facts.StoppedByShutdown() != c.marked || facts.ExitCode != c.result {
			t.Errorf("container %s, which exited with %d, has the status %v", c.id, c.code, exit)
		}
	}
}

func TestContainerThatExitedAfterTheShutdownBeganDoesNotCountAsSuccessful(t *testing.T) {
	var uptime unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &uptime); err != nil {
		t.Fatal(err)
	}
	recently := (time.Duration(uptime.Nano()) - 5*time.Second).Microseconds()
	show := func(entered, exited int64) string {
		return fmt.Sprintf("echo ActiveEnterTimestampMonotonic=%d; echo ActiveExitTimestampMonotonic=%d", entered, exited)
	}
	ages := map[string]time.Duration{
		"just now": 100 * time.Millisecond, "seconds ago": 3 * time.Second, "long ago": time.Hour, "future": -time.Hour,
	}
	for name, c := range map[string]struct {
		show string
		want []string
	}{
		"the scope is signaled first":       {show(1, 0), []string{"just now"}},
		"the pool's unit delays the signal": {show(1, recently), []string{"just now", "seconds ago"}},
		"the target was restarted earlier":  {show(recently+1, recently), []string{"just now"}},
		"systemctl show fails":              {"exit 1", []string{"just now"}},
	} {
		t.Run(name, func(t *testing.T) {
			h, runtime := newHandler(t)
			h.opts.Clock = clocktesting.NewFakeClock(time.Now())
			runtime.finished = map[string]time.Time{}
			for id, age := range ages {
				exited := container(id, "30")
				exited.State = runtimeapi.ContainerState_CONTAINER_EXITED
				runtime.running = append(runtime.running, exited)
				runtime.finished[id] = h.opts.Clock.Now().Add(-age)
			}
			fakeSystemd(t, stoppedScope, fmt.Sprintf("if [ $1 = show ]; then %s; else %s; fi", c.show, rebootJobs))
			h.run(t.Context())
			for id := range ages {
				afterBoot, _ := runtime.ContainerStatus(t.Context(), id)
				h.correctExit(afterBoot)
				if failed := afterBoot.GetExitCode() != 0; failed != slices.Contains(c.want, id) {
					t.Errorf("container %q has the exit code %d, but the interrupted ones are %q", id, afterBoot.GetExitCode(), c.want)
				}
			}
		})
	}
}

func TestContainersKeepRunningWithoutAConfirmedShutdown(t *testing.T) {
	for name, tc := range map[string]struct{ systemdRun, systemctl, want string }{
		"the owner stops the scope": {stoppedScope, "echo 7 tombolo-shutdown-a.scope stop running", "not shutting down"},
		"systemctl fails":           {stoppedScope, "exit 1", "listing systemd's jobs"},
		"systemd-run fails":         {"echo Access denied >&2; exit 1", rebootJobs, "Access denied"},
	} {
		t.Run(name, func(t *testing.T) {
			h, runtime := newHandler(t, container("main", "30"))
			fakeSystemd(t, tc.systemdRun, tc.systemctl)
			if err := holdScope(t.Context(), "host.service", h.shutDown); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("got %v, want %q", err, tc.want)
			}
			err := h.Conn(runtime).Invoke(t.Context(), runtimeapi.RuntimeService_StartContainer_FullMethodName, nil, nil)
			if err != nil || len(runtime.stopped) > 0 {
				t.Errorf("a start returns %v, and the stopped containers are %v", err, runtime.stopped)
			}
		})
	}
}

func TestContainerThatSystemdSignalsGetsNoSecondSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, runtime := newHandler(t, container("main", "30"))
		start := time.Now()
		h.stopContainers(t.Context(), []string{"cri-containerd-main.scope"}, start)
		if grace, killed := runtime.stopped["main"]; !killed || grace != 0 || time.Since(start) != 30*time.Second {
			t.Errorf("got the stops %v after %s, want a kill after the grace period", runtime.stopped, time.Since(start))
		}
	})
}

func TestHungContainerDelaysTheShutdownLessThanTheScopeAllows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _ := newHandler(t, container("hung", "3600"))
		start := time.Now()
		h.stopContainers(t.Context(), nil, time.Now())
		h.releaseShares(t.Context())
		if took := time.Since(start); took < maxGrace+flushTimeout || took+2*queryTimeout > scopeTimeout {
			t.Errorf("the delay is %s", took)
		}
	})
}

func TestUnitOfACgroupIsItsOutermostServiceOrScope(t *testing.T) {
	for cgroups, want := range map[string]string{
		"0::/system.slice/tombolo-host.service\n":                                       "tombolo-host.service",
		"0::/user.slice/user-0.slice/user@0.service/app.slice/a.scope\n":                "user@0.service",
		"2:cpu:/system.slice/ssh.service\n1:name=systemd:/user.slice/session-3.scope\n": "session-3.scope",
		"0::/\n": "",
	} {
		if got := unitOf(cgroups); got != want {
			t.Errorf("unitOf(%q) is %q, want %q", cgroups, got, want)
		}
	}
}
