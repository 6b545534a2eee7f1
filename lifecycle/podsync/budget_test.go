// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/test/fakecri"
	"github.com/tombolo-dev/tombolo/test/heap"
)

// stalledCreations fails the creation of a container with arguments once resume is closed.
type stalledCreations struct {
	batch.Calls
	resume   chan struct{}
	received atomic.Int32
}

func (s *stalledCreations) CreateAndStart(ctx context.Context, uid types.UID, c batch.Creation) (batch.Created, error) {
	if len(c.Container.GetArgs()) == 0 {
		return s.Calls.CreateAndStart(ctx, uid, c)
	}
	<-s.resume
	s.received.Add(1)
	return batch.Created{}, errors.New(c.Container.GetArgs()[0][:1])
}

func TestLargeConfigsOfAllPodsShareABudget(t *testing.T) {
	scenario(t, func(t *testing.T, rt *fakecri.Runtime) {
		b := newBench(rt, v1.RestartPolicyAlways, "web")
		stalled := &stalledCreations{Calls: b.syncer.opts.Batches, resume: make(chan struct{})}
		b.syncer.opts.Batches = stalled
		env := []v1.EnvVar{{Name: "A", Value: strings.Repeat("x", 100_000)}}
		before := heap.LiveMiB()
		var pods sync.WaitGroup
		for i := range 110 {
			pod := b.pod.DeepCopy()
			pod.UID = types.UID(fmt.Sprint("large-", i))
			c := &pod.Spec.Containers[0]
			c.Env, c.Args = env, slices.Repeat([]string{"$(A)"}, 60)
			p := b.syncer.newPass(&scope{
				opts: &b.syncer.opts, configs: b.syncer.configs, pod: pod, status: &cri.PodStatus{}, facts: b.facts,
				sandbox: &runtimeapi.PodSandboxConfig{},
			}, nil)
			pod.Spec.SecurityContext = &v1.PodSecurityContext{RunAsUser: new(int64(1))}
			pods.Go(func() { _, _ = p.starter.create(t.Context(), c, nil, "image") })
		}
		synctest.Wait()
		if held := heap.LiveMiB() - before; held > 40 {
			t.Errorf("the pods hold %d MiB", held)
		}
		b.mustSync(t)
		b.wantRecords(t, "web/0 running")
		close(stalled.resume)
		pods.Wait()
		if n := stalled.received.Load(); n != 110 {
			t.Errorf("the runtime received %d large containers, want 110", n)
		}
	})
}
