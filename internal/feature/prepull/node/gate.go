// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
	"github.com/tombolo-dev/tombolo/lifecycle"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// gate is a pod source that hides the deletion of the pods that wait.
type gate struct {
	lifecycle.PodSource
	services *services
	events   chan lifecycle.PodEvent
	ends     chan waitEnd

	// deleted has each pod that the source has delivered with a deletionTimestamp. Only Run uses it and workers.
	deleted map[types.UID]*deletedPod
	workers sync.WaitGroup
}

// deletedPod is the gate's state for a pod that is being deleted.
type deletedPod struct {
	// waiter is nil unless the deletion is hidden, and cancel stops it.
	waiter *waiter
	cancel context.CancelFunc
	// ended is when the wait ended, or zero.
	ended time.Time
}

type waitEnd struct {
	uid types.UID
	at  time.Time
}

func newGate(source lifecycle.PodSource, s *services) *gate {
	return &gate{
		PodSource: source,
		services:  s,
		events:    make(chan lifecycle.PodEvent),
		ends:      make(chan waitEnd),
		deleted:   map[types.UID]*deletedPod{},
	}
}

// Events implements lifecycle.PodSource.
func (g *gate) Events() <-chan lifecycle.PodEvent { return g.events }

// Run implements lifecycle.PodSource.
func (g *gate) Run(ctx context.Context) {
	defer g.workers.Wait()
	g.workers.Go(func() { g.PodSource.Run(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case event := <-g.PodSource.Events():
			event.Pod = g.observe(ctx, event)
			g.send(ctx, event)
		case end := <-g.ends:
			g.reveal(ctx, end)
		}
	}
}

func (g *gate) send(ctx context.Context, event lifecycle.PodEvent) {
	select {
	case g.events <- event:
		g.services.changed()
	case <-ctx.Done():
	}
}

// observe returns the pod of an event as the engine must see it.
func (g *gate) observe(ctx context.Context, event lifecycle.PodEvent) *v1.Pod {
	pod := event.Pod
	switch {
	case pod == nil || cri.Static(pod):
		return pod
	case event.Type == lifecycle.PodRemoved:
		g.forget(pod.UID)
		return pod
	case pod.DeletionTimestamp == nil:
		g.forget(pod.UID) // a restore of etcd can undo a deletion
		if event.Type == lifecycle.PodAdded && pod.Status.StartTime == nil {
			g.checkNewPod(ctx, pod)
		}
		return pod
	}
	state := g.deleted[pod.UID]
	if state == nil {
		state = g.begin(ctx, pod)
		g.deleted[pod.UID] = state
	}
	if state.waiter == nil {
		return deletedAt(pod, state.ended)
	}
	state.waiter.update(pod)
	return withoutDeletion(pod)
}

func (g *gate) checkNewPod(ctx context.Context, pod *v1.Pod) {
	if _, annotated := pod.Annotations[prepull.Annotation]; annotated {
		g.workers.Go(func() { g.services.warnIfUnableToWait(ctx, pod) })
	}
}

// begin returns the state for a deletion that this process sees for the first time.
func (g *gate) begin(ctx context.Context, pod *v1.Pod) *deletedPod {
	if condition := prepull.Condition(pod); condition.Status == v1.ConditionFalse {
		return &deletedPod{ended: condition.LastTransitionTime.Time}
	}
	if !mayWait(pod) {
		return &deletedPod{}
	}
	ctx, cancel := context.WithCancel(ctx)
	w := newWaiter(g.services, pod)
	g.workers.Go(func() {
		defer cancel()
		at, err := w.run(ctx)
		if err != nil {
			return
		}
		select {
		case g.ends <- waitEnd{uid: pod.UID, at: at}:
		case <-ctx.Done():
		}
	})
	return &deletedPod{waiter: w, cancel: cancel}
}

// reveal passes a deletion to the engine.
func (g *gate) reveal(ctx context.Context, end waitEnd) {
	state := g.deleted[end.uid]
	if state == nil || state.waiter == nil {
		return
	}
	g.deleted[end.uid] = &deletedPod{ended: end.at}
	g.send(ctx, lifecycle.PodEvent{Type: lifecycle.PodUpdated, Pod: deletedAt(state.waiter.pod.Load(), end.at)})
}

func (g *gate) forget(uid types.UID) {
	if state := g.deleted[uid]; state != nil && state.waiter != nil {
		state.cancel()
	}
	delete(g.deleted, uid)
}

func withoutDeletion(pod *v1.Pod) *v1.Pod {
	running := *pod
	running.DeletionTimestamp = nil
	running.DeletionGracePeriodSeconds = nil
	return &running
}

// deletedAt returns a pod whose deletion was requested at the end of its wait, so that a container that exited before gets its exit hook.
// It returns the pod itself if end is zero.
func deletedAt(pod *v1.Pod, end time.Time) *v1.Pod {
	if end.IsZero() {
		return pod
	}
	begin := end.Truncate(time.Second).Add(time.Second) // the condition has only whole seconds
	deleted := *pod
	deleted.DeletionTimestamp = new(metav1.NewTime(begin.Add(podrules.GracePeriod(pod, 0))))
	return &deleted
}
