// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/offline/checkpoint"
	offlinepb "github.com/tombolo-dev/tombolo/internal/feature/offline/pb"
)

// batchBytes is the size at which a request is full. It keeps a checkpoint from holding up the other calls on a slow link.
const batchBytes = 256 << 10

// entries holds entries by key. A nil entry is one whose content is unknown, so the host keeps the version that it has.
type entries map[string]*offlinepb.Entry

// included returns the pods that belong in the checkpoint.
func included(pods []*v1.Pod) []*v1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(pod *v1.Pod) bool { return pod.Annotations[checkpoint.Annotation] == checkpoint.Never })
}

// desiredEntries returns the checkpoint for the pods. objects holds the referenced objects that have been read so far.
func desiredEntries(from *Sources, pods []*v1.Pod, objects entries) (entries, error) {
	pods = included(pods)
	desired := entries{checkpoint.NodeKey: nil}
	var failure error
	add := func(key string) func([]byte, error) {
		return func(data []byte, err error) {
			desired[key], failure = &offlinepb.Entry{Key: key, Storage: offlinepb.Storage_STORAGE_DISK, Data: data}, cmp.Or(failure, err)
		}
	}
	if node := from.Node(); node != nil {
		add(checkpoint.NodeKey)(checkpoint.Encode(node, nil))
	}
	if from.Network != nil {
		desired[checkpoint.NetworkKey] = nil
		if network := from.Network(); network != nil {
			add(checkpoint.NetworkKey)(checkpoint.Encode(network, nil))
		}
	}
	for _, pod := range pods {
		add(checkpoint.PodKey(pod.UID))(checkpoint.EncodePod(pod))
	}
	for key, ref := range references(pods) {
		desired[key] = objects[key]
		if ref.kind != checkpoint.Claim {
			continue
		}
		if volume := boundVolume(objects[key]); volume != "" {
			desired[checkpoint.Volume.Key(volume)] = objects[checkpoint.Volume.Key(volume)]
		} else if objects[key] == nil {
			desired[anyVolume] = nil
		}
	}
	return desired, failure
}

// anyVolume is in the desired entries while a claim is unread: each stored PersistentVolume may then be needed.
const anyVolume = string(checkpoint.Volume) + "-"

// requests returns the requests that turn the host's checkpoint into the desired one. There is at least one, as the heartbeat.
// Small entries come first, so that a pod's deletion does not wait for a large ConfigMap.
func requests(index checkpoint.Index, desired entries) []*offlinepb.CheckpointRequest {
	last := &offlinepb.CheckpointRequest{}
	_, keepVolumes := desired[anyVolume]
	for _, key := range slices.Sorted(maps.Keys(index)) {
		if _, wanted := desired[key]; !wanted && (!keepVolumes || !strings.HasPrefix(key, anyVolume)) {
			last.Remove = append(last.Remove, key)
		}
	}
	changed := slices.DeleteFunc(slices.Collect(maps.Values(desired)), func(e *offlinepb.Entry) bool {
		return e == nil || index[e.GetKey()] == checkpoint.Digest(e)
	})
	slices.SortFunc(changed, func(a, b *offlinepb.Entry) int {
		return cmp.Or(cmp.Compare(len(a.GetData()), len(b.GetData())), cmp.Compare(a.GetKey(), b.GetKey()))
	})
	all, size := []*offlinepb.CheckpointRequest{last}, 0
	for _, entry := range changed {
		if size += len(entry.GetData()); size > batchBytes && len(last.GetPut()) > 0 {
			last.More = true
			last, size = &offlinepb.CheckpointRequest{}, len(entry.GetData())
			all = append(all, last)
		}
		last.Put = append(last.Put, entry)
	}
	return all
}
