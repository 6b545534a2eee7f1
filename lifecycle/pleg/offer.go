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
func (p *PLEG) Offer(ctx context.Context, r *batch.Inspection) *cri.PodStatus {
	s, status := fromBatch(r)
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

// fromBatch converts an inspection, which may be nil. It returns nil unless the inspection has objects, all of which are the pod's.
func fromBatch(r *batch.Inspection) (*snapshot, *cri.PodStatus) {
	if r == nil {
		return nil, nil
	}
	s := group(r.Sandboxes, r.Containers, r.Sent)[r.UID]
	if s == nil || len(s.sandboxes) != len(r.Sandboxes) || len(s.containers) != len(r.Containers) {
		return nil, nil
	}
	sandboxes := make([]cri.SandboxStatus, len(s.sandboxes))
	for i := range sandboxes {
		sandboxes[i] = cri.SandboxFacts(r.SandboxStatuses[i])
	}
	containers := make([]cri.ContainerStatus, len(s.containers))
	for i := range containers {
		c := &containers[i]
		*c = cri.ContainerFacts(r.ContainerStatuses[i])
		c.SandboxID = s.containers[i].GetPodSandboxId()
		if text, read := r.Messages[c.ID]; read && c.State == cri.ContainerExited {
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
