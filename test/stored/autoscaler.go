// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"encoding/json"
	"testing"
)

// WithoutAutoscalerEvidence returns the autoscaler's state as 0.12 migrates it. It drops the times for which an earlier release had seen a
// machine fail or a pause last, because a leader must observe those itself.
func WithoutAutoscalerEvidence(t *testing.T, text []byte) []byte {
	t.Helper()
	var state map[string]any
	if err := json.Unmarshal(text, &state); err != nil {
		t.Fatal(err)
	}
	drop := func(object any, keys ...string) {
		fields, _ := object.(map[string]any)
		for _, key := range keys {
			delete(fields, key)
		}
	}
	drop(state["pause"], "since", "observed", "reached", "recovered", "inherited")
	machines, _ := state["machines"].(map[string]any)
	for _, machine := range machines {
		drop(machine, "missing", "unclaimed", "notReady", "stopped", "faulty")
	}
	migrated, err := json.Marshal(state)
	if err != nil {
		t.Fatal(err)
	}
	return migrated
}
