// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"context"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// offer is an inspection that waits for the loop's decision.
type offer struct {
	snapshot *snapshot
	status   *cri.PodStatus
	accepted chan bool
}

// Offer caches the inspection that the host made after a call, in place of a relist, and returns the pod's status. That status and
// all later ones reflect the call. If Offer returns nil, the caller must request a relist. r may be nil.
func (p *PLEG) Offer(ctx context.Context, r *batch.Request) *cri.PodStatus {
	s, status := inspectionOf(r)
	if s == nil {
		return nil
	}
	o := offer{s, status, make(chan bool, 1)}
	select {
	case p.offers <- o:
	case <-ctx.Done():
		return nil
	}
	if !<-o.accepted {
		return nil
	}
	return o.status
}

// inspectionOf converts the result of a request, which may be nil. It returns nil unless the result has objects, all of which are the pod's.
func inspectionOf(r *batch.Request) (*snapshot, *cri.PodStatus) {
	if r == nil || r.Pod == nil {
		return nil, nil
	}
	s := group(r.Pod.Sandboxes, r.Pod.Containers, r.Sent)[r.UID]
	if s == nil || len(s.sandboxes) != len(r.Pod.Sandboxes) || len(s.containers) != len(r.Pod.Containers) {
		return nil, nil
	}
	sandboxes := make([]cri.SandboxStatus, len(s.sandboxes))
	for i := range sandboxes {
		sandboxes[i] = cri.SandboxFacts(r.Pod.SandboxStatuses[i])
	}
	containers := make([]cri.ContainerStatus, len(s.containers))
	for i := range containers {
		c := &containers[i]
		*c = cri.ContainerFacts(r.Pod.ContainerStatuses[i])
		c.SandboxID = s.containers[i].GetPodSandboxId()
		if text, read := r.Pod.Messages[c.ID]; read && c.State == cri.ContainerExited {
			c.TerminationMessageFile = new(string(text))
		}
	}
	return s, cri.AssemblePodStatus(s.uid, s.name, s.namespace, sandboxes, containers, s.at)
}

// accept applies an offer, unless another observation of the pod overlaps the call. The host inspected the pod at an unknown time
// after the call was sent, so an observation that started later may still show the pod as it was before the call.
func (l *loop) accept(ctx context.Context, o offer) bool {
	s := o.snapshot
	r := l.records[s.uid]
	if l.inflight[s.uid] != nil || !l.lastStart.Before(s.at) || !l.p.cache.absentSince(s.uid).Before(s.at) || r != nil && !r.listed.at.Before(s.at) {
		return false
	}
	l.inspected(ctx, &inspection{uid: s.uid}, s, o.status, nil)
	return true
}
