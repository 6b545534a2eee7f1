// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

const (
	// maxCalls limits the driver processes that run at once, and the machines that one step creates.
	maxCalls     = 8
	tokenIDBytes = 6
)

// machineName returns the name of the machine that has the token with this ID. tokenID is its inverse.
func (s *scaler) machineName(tokenID string) string { return s.driver.Pool + "-" + tokenID }

func (s *scaler) tokenID(machine string) string {
	return strings.TrimPrefix(machine, s.machineName(""))
}

// observe reads the inputs of a scaling decision from the driver, the pools and the cluster. The caller must have read
// the stored state first.
func (s *scaler) observe(ctx context.Context, stored state) (observation, error) {
	o := observation{state: stored, results: s.results, verification: s.verification, listedAt: s.Clock.Now()}
	names, stopped, err := s.driver.List(ctx)
	if s.recordCall(ctx, verbList, err) {
		o.stopped = stopped
		o.listed = map[string]bool{}
		for _, name := range names {
			if strings.HasPrefix(name, s.machineName("")) {
				o.listed[name] = true
			}
		}
	}
	o.now = s.Clock.Now()
	for range maxCalls {
		id := make([]byte, tokenIDBytes)
		_, _ = rand.Read(id) // crypto/rand.Read never fails
		o.newNames = append(o.newNames, s.machineName(hex.EncodeToString(id)))
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	slots, owners, err := s.observePool(ctx, &o)
	if err != nil {
		return o, err
	}
	o.order, err = s.observeOrder(ctx)
	if err != nil {
		return o, err
	}
	s.observeCluster(&o, owners)
	if s.SpareSlots > 0 {
		// Without this observation, the step treats the replicas as fixed, so idle machines are still deleted.
		o.slots, err = s.observeSlots(ctx, slots, o.cluster.nodes)
		s.warn(ctx, err)
	}
	for name, m := range stored.Machines {
		if view := o.members[name]; m.Phase != running && view.nodeName != "" {
			view.node, view.pods, err = s.readNode(ctx, view.nodeName)
			if err != nil {
				return o, err
			}
			o.members[name] = view
		}
	}
	return o, nil
}

// observePool reads the pool's join tokens and slot claims into o. It returns the slots, and the machine name for each Node whose
// claim identifies its host.
func (s *scaler) observePool(ctx context.Context, o *observation) (_ []poolstore.Slot, owners map[string]string, _ error) {
	freed, err := s.store.FreedTokens(ctx)
	if err != nil {
		return nil, nil, err
	}
	tokens, slots, err := s.store.Read(ctx)
	if err != nil {
		return nil, nil, err
	}
	o.members, owners = map[string]member{}, map[string]string{}
	for id := range freed {
		o.members[s.machineName(id)] = member{freed: true}
	}
	winners := map[string][][]byte{}
	for _, t := range tokens {
		if name := s.machineName(t.ID); t.Machine() == name {
			o.members[name], winners[name] = member{token: true, used: len(t.Limit.Keys) > 0, freed: freed[t.ID]}, t.Limit.Keys
		}
	}
	for _, slot := range slots {
		c := slot.Claim
		o.countSlot(s.Pool, slot)
		if c == nil || c.ID == "" || c.Lost || c.Freed != "" {
			continue
		}
		name := s.machineName(c.Token)
		if c.Machine != "" && c.Machine != name {
			o.otherTag = strings.TrimSuffix(c.Machine, "-"+c.Token)
		}
		view := o.members[name]
		view.claims = append(view.claims, claim{
			slot: slot.Index, id: c.ID, absent: slot.Absent, protection: slot.Protection, machine: slot.Machine,
		})
		view.named = view.named || c.Machine == name
		// If two hosts raced for the join token, the machine's Node is that of the host whose key the token recorded. The first claim needs no
		// matching key, because a restored claim may have a renewed one.
		if len(view.claims) == 1 || slices.ContainsFunc(winners[name], func(key []byte) bool { return slices.Equal(key, c.Key) }) {
			view.absent, view.awaited, view.nodeName = slot.Absent, slot.Awaited, poolstore.NodeName(s.Pool, slot.Index)
			view.wasConnected, view.overdue = slot.Witnessed, slot.Overdue
		}
		o.members[name], owners[poolstore.NodeName(s.Pool, slot.Index)] = view, name
	}
	return slots, owners, nil
}

// countSlot records whether a pool slot is free for a new host, and whether a local volume still refers to it.
func (o *observation) countSlot(pool string, slot poolstore.Slot) {
	if slot.Kept() {
		o.kept = append(o.kept, slot.Index)
	}
	if !slot.Claimable() {
		return
	}
	o.freeSlots++
	if slot.Volume != "" {
		o.reusable = append(o.reusable, poolstore.NodeName(pool, slot.Index))
	}
}

func (s *scaler) observeCluster(o *observation, owners map[string]string) {
	o.daemons = typedwatch.Cached[*v1.Pod](s.watches.daemonSets)
	o.cluster, o.pending = s.watches.cluster()
	nodes, pods := map[string]*v1.Node{}, map[string][]*v1.Pod{}
	inPool := labels.SelectorFromValidatedSet(poolstore.NodeLabels(s.Pool, s.Secret))
	for _, node := range o.cluster.nodes {
		if !inPool.Matches(labels.Set(node.Labels)) {
			continue
		}
		nodes[node.Name] = node
		if metav1.HasAnnotation(node.ObjectMeta, annotationCordon) {
			o.cordoned = append(o.cordoned, node.Name)
		}
	}
	for _, pod := range o.cluster.pods {
		if node := pod.Spec.NodeName; nodes[node] != nil || owners[node] != "" {
			pods[node] = append(pods[node], pod)
			o.podsOnUnclaimedNode = o.podsOnUnclaimedNode || owners[node] == "" && drain.IsWorkload(pod) && pod.DeletionTimestamp == nil
		}
	}
	for name, view := range o.members {
		view.node, view.pods, view.lastBusy = nodes[view.nodeName], pods[view.nodeName], s.watches.busyAt(view.nodeName)
		view.ended = s.watches.ended.on(view.node)
		o.members[name] = view
	}
}

// readNode reads a Node, which may be missing, and then its pods from the API server. If the Node is cordoned, the list of pods is
// therefore newer than the cordon.
func (s *scaler) readNode(ctx context.Context, name string) (node *v1.Node, pods []*v1.Pod, err error) {
	node, err = s.Client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		node = nil
	} else if err != nil {
		return nil, nil, fmt.Errorf("reading Node %s: %w", name, apierr.Classify(err))
	}
	list, err := s.Client.CoreV1().Pods(metav1.NamespaceAll).List(ctx, metav1.ListOptions{FieldSelector: "spec.nodeName=" + name + "," + unfinishedPods})
	if err != nil {
		return nil, nil, fmt.Errorf("listing the pods of Node %s: %w", name, apierr.Classify(err))
	}
	for i := range list.Items {
		pods = append(pods, &list.Items[i])
	}
	return node, pods, nil
}
