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
	// Create delays all new machines after one has failed. Groups delays those for the pods that a new node left Pending.
	Create retry            `json:"create,omitzero"`
	Groups map[string]retry `json:"groups,omitempty"`
	// Learned corrects the configured template.
	Learned learned `json:"learned,omitzero"`
	Pause   pause   `json:"pause,omitzero"`
	// Moves delays, by group, the consolidation of the pods whose last replacement failed.
	Moves map[string]retry `json:"moves,omitempty"`
}

// machine is the record of one machine.
type machine struct {
	inventory.Status
	Phase   phase     `json:"phase"`
	Created time.Time `json:"created"`
	// Adopted is true if the record is younger than the machine, which may thus have worked before.
	Adopted bool `json:"adopted,omitempty"`
	// Listed is true once the list has shown the machine.
	Listed bool `json:"listed,omitempty"`
	// Appears is the latest time at which the list may first show the machine. It is zero after that, or once the list has.
	Appears time.Time `json:"appears,omitzero"`
	// Ready is when the node was first Ready. Settled is true once the scheduler has had time to use it.
	Ready   time.Time `json:"ready,omitzero"`
	Settled bool      `json:"settled,omitempty"`
	// These are the times since which the machine has been missing from the list, without a claim, not Ready, idle and cordoned.
	Missing   time.Time `json:"missing,omitzero"`
	Unclaimed time.Time `json:"unclaimed,omitzero"`
	NotReady  time.Time `json:"notReady,omitzero"`
	Idle      time.Time `json:"idle,omitzero"`
	Cordoned  time.Time `json:"cordoned,omitzero"`
	// Unlisted is true if the list has long lacked the machine while its host was connected, and so proves nothing about it.
	// Neither does a call of delete, so the record stays until the list shows the machine or an administrator removes the state.
	Unlisted bool `json:"unlisted,omitempty"`
	// Faulty is true if a new machine has become Ready while this one has not worked, so that its failure is no outage of the pool.
	Faulty bool `json:"faulty,omitempty"`
	// Verified is the last time at which a process had verified the machine while its host was not connected.
	Verified time.Time `json:"verified,omitzero"`
	// Annotation is the protecting annotation that the Node last had, and Volumes are the bound volumes with data on the machine.
	Annotation string   `json:"annotation,omitempty"`
	Volumes    []string `json:"volumes,omitempty"`
	// Movable is the time since which the pods have fitted elsewhere. Move is the current consolidation, and Moves delays the next after
	// one has failed. These fields have the names of their JSON keys.
	Movable time.Time     `json:"movable,omitzero"`
	Move    consolidation `json:"move,omitzero"`
	Moves   retry         `json:"moves,omitzero"`
	// Shutdown is the progress of the evictions that precede the release and the call of delete.
	Shutdown shutdown `json:"shutdown,omitzero"`
	// Deleted is true once a call of delete has succeeded.
	Deleted bool `json:"deleted,omitempty"`
	// Delete delays the next call of delete after one has failed, because a call that hangs stalls its step.
	Delete retry `json:"delete,omitzero"`
}

type retry struct {
	Failures int       `json:"failures"`
	Until    time.Time `json:"until"`
}

// fail doubles the delay. Failures during a delay share its cause, and do not extend it.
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

// writeState stores next unless the ConfigMap has changed since it was read. With confirm, it checks that even if next is unchanged.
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
