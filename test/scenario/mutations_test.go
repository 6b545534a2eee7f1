// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// maxMutantSeeds is the number of histories within which a mutant must be caught. Each is caught in far fewer.
const maxMutantSeeds = 100

// TestBrokenEnginesAreCaught is a mutation test of the checkers: for each invariant there is an engine that violates it, and the
// checker of that invariant must detect it.
func TestBrokenEnginesAreCaught(t *testing.T) {
	for _, m := range []struct {
		invariant, name string
		mutate          func(*lifecycle.Options)
		checkHistory    func(*testing.T, uint64, runOptions) Result
	}{
		{"I1", "the object is removed as soon as its deletion is requested", func(o *lifecycle.Options) { o.Sink = &earlyDeleteSink{Sink: o.Sink} }, randomRun},
		{"I2", "a stop that was not done is taken as done", func(o *lifecycle.Options) { o.Runtime = &noStopRuntime{Runtime: o.Runtime} }, randomRun},
		{"I3", "a new process stops what it finds", func(o *lifecycle.Options) { o.Runtime = &stopAllRuntime{Runtime: o.Runtime} }, randomRun},
		{"I4", "hooks are left out", func(o *lifecycle.Options) { o.Host = skipHookHost{o.Host} }, randomRun},
		{"I4", "a stop gets more time than there is", func(o *lifecycle.Options) { o.Runtime = slowRuntime{o.Runtime} }, randomRun},
		{"I4", "a stop gets less time than there is", func(o *lifecycle.Options) { o.Runtime = hastyRuntime{o.Runtime} }, randomRun},
		{"I5", "restart counts are reset", func(o *lifecycle.Options) { o.Sink = &zeroRestartsSink{Sink: o.Sink} }, randomRun},
		{"I6", "one call at a time", func(o *lifecycle.Options) { o.Runtime = &serialRuntime{Runtime: o.Runtime} }, checkIsolation},
		{"I7", "what a list lacks is gone", func(o *lifecycle.Options) { o.Source.(*source).trusts = true }, randomRun},
		{"I10", "state from before the link was cut is never refreshed", func(o *lifecycle.Options) {
			o.Runtime = &staleListRuntime{Runtime: o.Runtime}
		}, randomRun},
	} {
		t.Run(m.invariant+" "+m.name, func(t *testing.T) {
			t.Parallel()
			for n := range uint64(maxMutantSeeds) {
				if breaks(m.checkHistory(t, shuffleSeed(n)>>16, runOptions{mutate: m.mutate}), m.invariant) {
					t.Logf("caught in history %d", n+1)
					return
				}
			}
			t.Errorf("%d histories do not catch it", maxMutantSeeds)
		})
	}
}

// randomRun checks a random history.
func randomRun(t *testing.T, seed uint64, o runOptions) Result { return run(t, Generate(seed), o) }

// earlyDeleteSink removes an object at the first status write after its deletion was requested.
type earlyDeleteSink struct{ status.Sink }

func (s *earlyDeleteSink) PatchPodStatus(
	ctx context.Context, name types.NamespacedName, uid types.UID, version string, patch []byte,
) (*v1.Pod, error) {
	pod, err := s.Sink.PatchPodStatus(ctx, name, uid, version, patch)
	if err == nil && pod.DeletionTimestamp != nil {
		return pod, s.DeletePod(ctx, name, uid)
	}
	return pod, err
}

// noStopRuntime stops nothing, and hides the containers that it did not stop.
type noStopRuntime struct {
	lifecycle.Runtime
	hidden sync.Map
}

func (r *noStopRuntime) StopContainer(_ context.Context, id string, _ time.Duration) error {
	r.hidden.Store(id, true)
	return nil
}

func (r *noStopRuntime) ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error) {
	all, err := r.Runtime.ListContainers(ctx, uid)
	for _, c := range all {
		if _, ok := r.hidden.Load(c.GetId()); ok {
			c.State = runtimeapi.ContainerState_CONTAINER_EXITED
		}
	}
	return all, err
}

func (r *noStopRuntime) ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error) {
	st, err := r.Runtime.ContainerStatus(ctx, id)
	if _, ok := r.hidden.Load(id); ok && err == nil {
		st.State = runtimeapi.ContainerState_CONTAINER_EXITED
	}
	return st, err
}

// stopAllRuntime stops every container in the first list.
type stopAllRuntime struct {
	lifecycle.Runtime
	once sync.Once
}

func (r *stopAllRuntime) ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error) {
	all, err := r.Runtime.ListContainers(ctx, uid)
	if err == nil && uid == "" {
		r.once.Do(func() {
			for _, c := range all {
				_ = r.StopContainer(ctx, c.GetId(), 0)
			}
		})
	}
	return all, err
}

// skipHookHost reports every hook as run without running it.
type skipHookHost struct{ host.Host }

func (skipHookHost) RunHook(context.Context, host.HookRequest) (*host.HookResult, error) {
	return &host.HookResult{}, nil
}

// slowRuntime gives each container ten seconds more.
type slowRuntime struct{ lifecycle.Runtime }

func (r slowRuntime) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	return r.Runtime.StopContainer(ctx, id, grace+10*time.Second)
}

// hastyRuntime gives each container at most ten seconds.
type hastyRuntime struct{ lifecycle.Runtime }

func (r hastyRuntime) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	return r.Runtime.StopContainer(ctx, id, min(grace, 10*time.Second))
}

// zeroRestartsSink always writes a restart count of zero.
type zeroRestartsSink struct{ status.Sink }

var restartCounts = regexp.MustCompile(`"restartCount":\d+`)

func (s *zeroRestartsSink) PatchPodStatus(
	ctx context.Context, name types.NamespacedName, uid types.UID, version string, patch []byte,
) (*v1.Pod, error) {
	if time.Now().Second() >= 30 { // it has worked for a while
		patch = restartCounts.ReplaceAll(patch, []byte(`"restartCount":0`))
	}
	return s.Sink.PatchPodStatus(ctx, name, uid, version, patch)
}

// serialRuntime inspects one container or sandbox at a time.
type serialRuntime struct {
	lifecycle.Runtime
	one chan struct{}
	set sync.Once
}

func (r *serialRuntime) enter() func() {
	r.set.Do(func() { r.one = make(chan struct{}, 1) })
	r.one <- struct{}{}
	return func() { <-r.one }
}

func (r *serialRuntime) ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error) {
	defer r.enter()()
	return r.Runtime.ContainerStatus(ctx, id)
}

func (r *serialRuntime) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	defer r.enter()()
	return r.Runtime.StopContainer(ctx, id, grace)
}

func (r *serialRuntime) StartContainer(ctx context.Context, id string) error {
	defer r.enter()()
	return r.Runtime.StartContainer(ctx, id)
}

// staleListRuntime keeps returning its last list once a call has failed to reach the runtime.
type staleListRuntime struct {
	lifecycle.Runtime
	mu    sync.Mutex
	stuck bool
	last  []*runtimeapi.Container
}

func (r *staleListRuntime) ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stuck {
		return r.of(uid), nil
	}
	all, err := r.Runtime.ListContainers(ctx, uid)
	switch {
	case errdefs.IsUnavailable(err):
		r.stuck = true
		return r.of(uid), nil
	case err == nil && uid == "":
		r.last = all
	}
	return all, err
}

func (r *staleListRuntime) of(uid types.UID) []*runtimeapi.Container {
	var out []*runtimeapi.Container
	for _, c := range r.last {
		if uid == "" || c.GetLabels()["io.kubernetes.pod.uid"] == string(uid) {
			out = append(out, c)
		}
	}
	return out
}
