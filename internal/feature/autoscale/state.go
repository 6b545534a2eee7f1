// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
)

const (
	objectSuffix = inventory.ObjectSuffix
	stateKey     = inventory.StateKey
	stateVersion = inventory.StateVersion
)

// state is what the autoscaler stores between steps.
type state struct {
	Version string `json:"version"`
	// Machines has, by name, every machine that exists or may yet appear. Each one counts toward the maximum.
	Machines map[string]machine `json:"machines,omitempty"`
	// Create is the backoff for all new machines after one has failed. Groups holds a scale-up backoff for each controller whose pods stayed
	// Pending despite a new node.
	Create retry            `json:"create,omitzero"`
	Groups map[string]retry `json:"groups,omitempty"`
	// Repelling is the last taint of a new node that caused a backoff in Groups. It explains that backoff after the node is gone.
	Repelling v1.Taint `json:"repelling,omitzero"`
	// Learned is the node template as observed on the pool's real Nodes, which corrects the configured one.
	Learned learned `json:"learned,omitzero"`
	Pause   pause   `json:"pause,omitzero"`
	// Moves holds a consolidation backoff for each controller whose last evicted pod was not replaced properly.
	Moves map[string]retry `json:"moves,omitempty"`
	Slots slotTimers       `json:"slots,omitzero"`
	// Installation is the one whose autoscaler has stored the state.
	Installation installation `json:"installation,omitzero"`
}

// machine is the stored record of one machine in the autoscaler's ConfigMap.
type machine struct {
	inventory.Status
	Phase   phase     `json:"phase"`
	Created time.Time `json:"created"`
	// Adopted is true if the autoscaler found the machine without a record, so that it may have run pods before.
	Adopted bool `json:"adopted,omitempty"`
	// Listed is true once the driver has listed the machine.
	Listed bool `json:"listed,omitempty"`
	// Appears is the deadline for a new machine to appear in the driver's list. It is zero once it has passed or the machine is listed.
	Appears time.Time `json:"appears,omitzero"`
	// Ready is when the node was first Ready. Settled is true once the scheduler has had time to use it.
	Ready   time.Time `json:"ready,omitzero"`
	Settled bool      `json:"settled,omitempty"`
	// These are the times since which the machine has been missing from the driver's list, without a pool slot, NotReady, idle and cordoned.
	// Each is zero while its condition is false.
	Missing   time.Time `json:"missing,omitzero"`
	Unclaimed time.Time `json:"unclaimed,omitzero"`
	NotReady  time.Time `json:"notReady,omitzero"`
	Idle      time.Time `json:"idle,omitzero"`
	Cordoned  time.Time `json:"cordoned,omitzero"`
	// Unlisted is true if the driver's list omitted the machine for noticeTime while its host was connected. Neither that list nor a
	// successful delete then proves the machine gone, so the record stays until it is listed or an administrator removes the state.
	Unlisted bool `json:"unlisted,omitempty"`
	// Faulty is true if another machine proved that the pool works while this one was failing, so that this failure
	// indicates no pool-wide outage.
	Faulty bool `json:"faulty,omitempty"`
	// Verified is when a leader last knew that the disconnected machine belongs to this cluster, and not to one that this cluster was
	// restored from. It is zero while the host is connected.
	Verified time.Time `json:"verified,omitzero"`
	// Reinstalled is when the pool was put back after its removal. It is zero once the host has connected since then.
	Reinstalled time.Time `json:"reinstalled,omitzero"`
	// Linked is about when the host last had a link, and Stopped since when the driver has reported the machine as powered off. Both are
	// zero in a pool without ShutdownAfter.
	Linked  time.Time `json:"linked,omitzero"`
	Stopped time.Time `json:"stopped,omitzero"`
	// Annotation is the protecting annotation that the Node last had, and Volumes are the bound volumes with data on the machine.
	Annotation string   `json:"annotation,omitempty"`
	Volumes    []string `json:"volumes,omitempty"`
	// Movable is the time since which the pods have fitted elsewhere. Move is the current consolidation, and Moves delays the next after
	// one has failed. These fields have the names of their JSON keys.
	Movable time.Time     `json:"movable,omitzero"`
	Move    consolidation `json:"move,omitzero"`
	Moves   retry         `json:"moves,omitzero"`
	// Shutdown is the progress of evicting the machine's last pods, before its slot is freed and the driver deletes it.
	Shutdown shutdown `json:"shutdown,omitzero"`
	// Deleted is true once the driver's delete has succeeded for the machine.
	Deleted bool `json:"deleted,omitempty"`
	// Delete is the backoff after the driver has failed to delete the machine. It is needed because a hanging call stalls
	// the autoscaler's loop.
	Delete retry `json:"delete,omitzero"`
}

type retry struct {
	Failures int       `json:"failures"`
	Until    time.Time `json:"until"`
}

// fail returns the backoff after one more failure, doubled up to limit. A failure during a backoff is assumed to have
// the same cause, and does not extend it.
func (b retry) fail(now time.Time, initial, limit time.Duration) retry {
	if now.Before(b.Until) {
		return b
	}
	return retry{Failures: b.Failures + 1, Until: now.Add(min(initial<<min(b.Failures, 16), limit))}
}

func (s *scaler) readState(ctx context.Context) (stored state, object *v1.ConfigMap, err error) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	name := s.Secret.String() + objectSuffix
	object, err = s.Client.CoreV1().ConfigMaps(s.Secret.Namespace).Get(ctx, s.Secret.Name+objectSuffix, metav1.GetOptions{})
	if err != nil {
		return stored, nil, fmt.Errorf("reading the ConfigMap %s, which the chart creates: %w", name, apierr.Classify(err))
	}
	stored, err = parseState(object)
	return stored, object, err
}

func parseState(object *v1.ConfigMap) (stored state, err error) {
	if text, ok := object.Data[stateKey]; ok && (json.Unmarshal([]byte(text), &stored) != nil || stored.Version != stateVersion) {
		err = fmt.Errorf("the key %s of the ConfigMap %s is damaged or was written by a newer release: upgrade Tombolo, or remove the key: %w",
			stateKey, object.Namespace+"/"+object.Name, errdefs.ErrFailedPrecondition)
	}
	return stored, err
}

// writeState stores next, and fails if the ConfigMap has changed since it was read. It skips the write of an unchanged state, unless
// confirm requests it to detect such a conflict.
func (s *scaler) writeState(ctx context.Context, object *v1.ConfigMap, next state, confirm bool) error {
	text, err := json.Marshal(next)
	if err != nil || !confirm && object.Data[stateKey] == string(text) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	object = object.DeepCopy()
	object.Data = map[string]string{stateKey: string(text), tagKey: s.driver.Pool}
	if _, err := s.Client.CoreV1().ConfigMaps(object.Namespace).Update(ctx, object, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("updating the ConfigMap %s: %w", object.Name, apierr.Classify(err))
	}
	return nil
}
