// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
)

// TestRelease03RolloutKeepsItsLocks reads a Lease that the code of release 0.3 wrote. The file must never be regenerated.
func TestRelease03RolloutKeepsItsLocks(t *testing.T) {
	data, err := os.ReadFile("testdata/release-0.3/lease-annotations.json")
	must(t, err)
	lease := &coordinationv1.Lease{}
	must(t, json.Unmarshal(data, &lease.Annotations))
	got, err := parseRecord(lease, lease.Annotations)
	must(t, err)
	at := func(minute int) time.Time { return time.Date(2026, 12, 1, 0, minute, 0, 0, time.UTC) }
	want := map[string]upgradeLock{
		"edge-0": {Target: "v2", Phase: sending, Expires: at(2)},
		"edge-1": {Target: "v2", Phase: restarting, Expires: at(15)},
		"edge-2": {Target: "v2", Phase: failed},
	}
	if diff := cmp.Diff(want, got.Locks); diff != "" || got.limit != 3 {
		t.Errorf("the limit is %d, want 3; locks (-want +got):\n%s", got.limit, diff)
	}
}

// TestRelease05RolloutKeepsItsLocks reads a Lease that the code of release 0.5 wrote. The file must never be regenerated.
func TestRelease05RolloutKeepsItsLocks(t *testing.T) {
	data, err := os.ReadFile("testdata/release-0.5/lease-annotations.json")
	must(t, err)
	lease := &coordinationv1.Lease{}
	must(t, json.Unmarshal(data, &lease.Annotations))
	got, err := parseRecord(lease, lease.Annotations)
	must(t, err)
	at := func(minute int) time.Time { return time.Date(2026, 12, 1, 0, minute, 0, 0, time.UTC) }
	want := map[string]upgradeLock{
		"edge-0": {Target: "v2", Phase: suspect, Expires: at(15)},
		"edge-1": {Target: "v2", Phase: soaking, Expires: at(5)},
		"edge-2": {Target: "v2", Phase: unhealthy, Expires: at(2)},
		"edge-3": {Target: "v2", Phase: healthy, Until: at(30)},
	}
	if diff := cmp.Diff(want, got.Locks); diff != "" {
		t.Errorf("locks (-want +got):\n%s", diff)
	}
}
