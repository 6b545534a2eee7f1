// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// snapshot holds one pod's sandboxes and containers from one list.
type snapshot struct {
	uid        types.UID
	name       string
	namespace  string
	at         time.Time // start of the list
	sandboxes  []*runtimeapi.PodSandbox
	containers []*runtimeapi.Container
}

// list lists the sandboxes and containers of all pods. It never returns a partial result.
func (p *PLEG) list(ctx context.Context, at time.Time) (map[types.UID]*snapshot, error) {
	var sandboxes []*runtimeapi.PodSandbox
	var containers []*runtimeapi.Container
	calls, ctx := errgroup.WithContext(ctx)
	calls.Go(func() (err error) {
		sandboxes, err = p.o.Runtime.ListSandboxes(ctx, "")
		return err
	})
	calls.Go(func() (err error) {
		containers, err = p.o.Runtime.ListContainers(ctx, "")
		return err
	})
	if err := calls.Wait(); err != nil {
		return nil, err
	}
	return group(sandboxes, containers, at), nil
}

// listPod lists one pod, and returns nil if it is absent. It also returns the pod's status if the host has inspected the pod in the same
// round trip. Without that inspection, the two lists describe the pod.
func (p *PLEG) listPod(ctx context.Context, uid types.UID, at time.Time) (*snapshot, *cri.PodStatus, error) {
	var sandboxes []*runtimeapi.PodSandbox
	var containers []*runtimeapi.Container
	var inspected *batch.Inspection
	calls, ctx := errgroup.WithContext(ctx)
	calls.Go(func() (err error) {
		sandboxes, inspected, err = p.o.Batches.ListSandboxesAndInspect(ctx, uid)
		return err
	})
	calls.Go(func() (err error) {
		containers, err = p.o.Runtime.ListContainers(ctx, uid)
		return err
	})
	if err := calls.Wait(); err != nil {
		return nil, nil, err
	}
	if s, status := fromBatch(inspected); s != nil {
		return s, status, nil
	}
	return group(sandboxes, containers, at)[uid], nil, nil
}

// group groups sandboxes and containers by pod UID. Containers without a sandbox are included; objects without a UID are skipped.
func group(sandboxes []*runtimeapi.PodSandbox, containers []*runtimeapi.Container, at time.Time) map[types.UID]*snapshot {
	pods := map[types.UID]*snapshot{}
	pod := func(uid, name, namespace string) *snapshot {
		s := pods[types.UID(uid)]
		if s == nil {
			s = &snapshot{uid: types.UID(uid), name: name, namespace: namespace, at: at}
			pods[s.uid] = s
		}
		return s
	}
	for _, box := range sandboxes {
		if m := box.GetMetadata(); m.GetUid() != "" {
			s := pod(m.GetUid(), m.GetName(), m.GetNamespace())
			s.sandboxes = append(s.sandboxes, box)
		}
	}
	for _, c := range containers {
		if l := c.GetLabels(); l[cri.LabelPodUID] != "" {
			s := pod(l[cri.LabelPodUID], l[cri.LabelPodName], l[cri.LabelPodNamespace])
			s.containers = append(s.containers, c)
		}
	}
	return pods
}

// state is the state of a container or sandbox.
type state int

const (
	absent state = iota
	created
	running
	exited
	unknown
)

// states returns the state of every container and sandbox by ID.
func (s *snapshot) states() map[string]state {
	out := make(map[string]state, len(s.sandboxes)+len(s.containers))
	for _, box := range s.sandboxes {
		out[box.GetId()] = exited
		if box.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
			out[box.GetId()] = running
		}
	}
	for _, c := range s.containers {
		out[c.GetId()] = stateOf(c.GetState())
	}
	return out
}

func stateOf(s runtimeapi.ContainerState) state {
	switch cri.StateOf(s) {
	case cri.ContainerCreated:
		return created
	case cri.ContainerRunning:
		return running
	case cri.ContainerExited:
		return exited
	default:
		return unknown
	}
}

func (s *snapshot) mayRun() bool {
	for _, state := range s.states() {
		if state == running || state == unknown {
			return true
		}
	}
	return false
}

// static reports whether the annotations of a sandbox mark the pod as a static pod.
func (s *snapshot) static() bool {
	return slices.ContainsFunc(s.sandboxes, func(box *runtimeapi.PodSandbox) bool {
		return cri.Static(&v1.Pod{Annotations: box.GetAnnotations()})
	})
}

// compare returns the events between two states of a pod's containers and sandboxes, and whether anything changed. A container that
// was created but not started is a change without an event.
//
//	now      before   events
//	running  other    ContainerStarted
//	exited   other    ContainerDied
//	unknown  other    PodSync (the kubelet emits nothing and only notices at its next resync, a minute later)
//	created  other    none
//	absent   exited   ContainerRemoved
//	absent   other    ContainerDied, ContainerRemoved
func compare(uid types.UID, before, now map[string]state) (events []Event, changed bool) {
	sync := false
	for _, id := range sets.List(sets.KeySet(before).Union(sets.KeySet(now))) {
		was, is := before[id], now[id]
		if was == is {
			continue
		}
		changed = true
		switch is {
		case running:
			events = append(events, Event{UID: uid, Type: ContainerStarted, ContainerID: id})
		case exited:
			events = append(events, Event{UID: uid, Type: ContainerDied, ContainerID: id})
		case absent:
			if was != exited {
				events = append(events, Event{UID: uid, Type: ContainerDied, ContainerID: id})
			}
			events = append(events, Event{UID: uid, Type: ContainerRemoved, ContainerID: id})
		case unknown:
			sync = true
		case created:
		}
	}
	if sync {
		events = append(events, Event{UID: uid, Type: PodSync})
	}
	return events, changed
}
