// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
)

func TestReplay(t *testing.T) {
	restarted := func(phase v1.PodPhase, count int32) v1.PodStatus {
		c := running("main")
		c.RestartCount = count
		return v1.PodStatus{Phase: phase, ContainerStatuses: list(c)}
	}
	conflicts := slices.Repeat([]fail{{err: errdefs.ErrConflict}}, maxReplayAttempts)
	for name, tt := range map[string]struct {
		api, recorded v1.PodStatus
		// meanwhile runs after the pod was read.
		meanwhile    func(*fakeAPI)
		wantPhase    v1.PodPhase
		wantRestarts int32
		wantErr      error
	}{
		"restart":             {api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodRunning, 2), wantPhase: v1.PodRunning, wantRestarts: 2},
		"terminal phase":      {api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 1), wantPhase: v1.PodFailed, wantRestarts: 1},
		"API has a later run": {api: restarted(v1.PodRunning, 2), recorded: restarted(v1.PodPending, 1), wantPhase: v1.PodRunning, wantRestarts: 2},
		"API is terminal":     {api: restarted(v1.PodFailed, 1), recorded: restarted(v1.PodSucceeded, 2), wantPhase: v1.PodFailed, wantRestarts: 1},
		"conflict": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodFailed, wantRestarts: 2,
			meanwhile: func(f *fakeAPI) { f.change(t, "a", func(p *v1.Pod) { p.Labels = map[string]string{"edited": ""} }) },
		},
		"pod was replaced": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodRunning, wantRestarts: 1,
			meanwhile: func(f *fakeAPI) { f.change(t, "a", func(p *v1.Pod) { p.UID = "replacement" }) },
		},
		"pod is gone": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodRunning, wantRestarts: 1,
			meanwhile: func(f *fakeAPI) { f.failNext("patch a", fail{err: errdefs.ErrNotFound}) },
		},
		"container statuses are rejected": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodFailed, wantRestarts: 1,
			meanwhile: func(f *fakeAPI) {
				f.reject = func(patch []byte) bool { return bytes.Contains(patch, []byte("restartCount")) }
			},
		},
		"API is down": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodRunning, wantRestarts: 1, wantErr: errdefs.ErrUnavailable,
			meanwhile: func(f *fakeAPI) { f.failNext("patch a", fail{}) },
		},
		"persistent conflicts": {
			api: restarted(v1.PodRunning, 1), recorded: restarted(v1.PodFailed, 2), wantPhase: v1.PodRunning, wantRestarts: 1, wantErr: errdefs.ErrConflict,
			meanwhile: func(f *fakeAPI) { f.failNext("patch a", conflicts...) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod := podNamed("a")
			pod.Status = tt.api
			pod.Status.Conditions = []v1.PodCondition{cond("example.com/gate", v1.ConditionTrue, "", then)}
			api := newFakeAPI(pod)
			read := api.read("a")
			if tt.meanwhile != nil {
				tt.meanwhile(api)
			}
			if err := Replay(t.Context(), api, read, &tt.recorded, later.Time); !errors.Is(err, tt.wantErr) {
				t.Errorf("Replay = %v, want %v", err, tt.wantErr)
			}
			got := api.read("a").Status
			if got.Phase != tt.wantPhase || got.ContainerStatuses[0].RestartCount != tt.wantRestarts || condition(got.Conditions, "example.com/gate") == nil {
				t.Errorf("status = %+v, want %s with %d restarts and the other writer's condition", got, tt.wantPhase, tt.wantRestarts)
			}
		})
	}
}

func TestReplayKeepsAKnownExitCode(t *testing.T) {
	const id = "containerd://1"
	exited := func(exit *v1.ContainerStateTerminated) []v1.ContainerStatus {
		return list(v1.ContainerStatus{Name: "main", ContainerID: id, State: v1.ContainerState{Terminated: exit}})
	}
	pod := podNamed("a")
	pod.Status = v1.PodStatus{Phase: v1.PodRunning, ContainerStatuses: exited(&v1.ContainerStateTerminated{ExitCode: 3, ContainerID: id, FinishedAt: then})}
	api := newFakeAPI(pod)
	recorded := &v1.PodStatus{Phase: v1.PodFailed, ContainerStatuses: exited(syntheticExit(messageNotFoundDeleted, id))}
	if err := Replay(t.Context(), api, api.read("a"), recorded, later.Time); err != nil {
		t.Fatal(err)
	}
	if got := api.read("a").Status; got.Phase != v1.PodFailed || got.ContainerStatuses[0].State.Terminated.ExitCode != 3 {
		t.Errorf("status = %+v, want phase Failed with exit code 3", got)
	}
}
