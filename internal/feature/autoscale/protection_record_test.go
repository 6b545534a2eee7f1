// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"os"
	"path/filepath"
	"testing"

	v1 "k8s.io/api/core/v1"

	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

func TestSlotOfAnAbsentHostStatesTheProtection(t *testing.T) {
	r := newRig(t).started()
	r.addPod()
	r.stepAfter(0)
	r.join(0, r.tokenID(r.machines()[0]))
	// The volume selects the Node without naming it.
	volume := requiring(boundVolume("data", v1.PersistentVolumeSource{Local: &v1.LocalVolumeSource{}}), "tombolo.dev/pool", "burst")
	r.must(r.api.Tracker().Add(volume))
	r.eventually("the machine is protected", func() bool {
		r.stepAfter(0)
		stored, _, err := r.readState(t.Context())
		return err == nil && stored.Machines[r.machines()[0]].protected()
	})
	setAbsent := func(absent bool) {
		r.must(r.store.UpdateSlot(t.Context(), 0, func(slot *poolstore.Slot) bool {
			slot.Absent = absent
			return true
		}))
	}
	requireAfterAStep := func(when string, want poolstore.Protection) {
		t.Helper()
		r.stepAfter(0)
		slot, err := r.store.Slot(t.Context(), 0)
		r.must(err)
		if slot.Protection != want {
			t.Fatalf("%s, the slot's protection is %q, want %q", when, slot.Protection, want)
		}
	}
	requireAfterAStep("with a connected host", poolstore.ProtectionUnknown)
	setAbsent(true)
	requireAfterAStep("with an absent host", poolstore.Protected)

	r.must(os.WriteFile(filepath.Join(r.dir, "fail-list"), nil, 0o644))
	r.DeleteLocalVolumes = true
	requireAfterAStep("with the pool's consent and a failing driver", poolstore.Unprotected)

	setAbsent(false)
	setAbsent(true)
	if slot, err := r.store.Slot(t.Context(), 0); err != nil || slot.Protection != poolstore.ProtectionUnknown {
		t.Errorf("the next absence starts with the protection %q: %v", slot.Protection, err)
	}
}

func TestNoMachineIsRecordedAsUnprotectedWhileVolumesAreUnreadable(t *testing.T) {
	for deleteLocalVolumes, want := range map[bool]poolstore.Protection{false: poolstore.Protected, true: poolstore.Unprotected} {
		in := &snapshot{}
		in.DeleteLocalVolumes = deleteLocalVolumes
		in.cluster.unreadable = []string{resourceVolumes}
		absent := &poolMachine{view: member{claims: []claim{{id: "a", absent: true}}}}
		changed := changedProtections(in, &machineSet{all: []*poolMachine{absent}})
		if len(changed) != 1 || changed[0].protection != want {
			t.Errorf("with deleteLocalVolumes=%t, the records are %+v, want one with %q", deleteLocalVolumes, changed, want)
		}
	}
}
