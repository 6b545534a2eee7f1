// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"
)

func TestSlotStatesTheProtectionOfItsMachine(t *testing.T) {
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
	requireAfterAStep := func(when, reason string) {
		t.Helper()
		r.stepAfter(0)
		slot := r.firstSlot()
		if got := slot.Machine.ProtectedBecause; slot.Machine.Claim != slot.Claim.ID || (got == "") != (reason == "") ||
			!strings.Contains(got, reason) {
			t.Fatalf("%s, the slot has the record %+v, want the reason %q", when, slot.Machine, reason)
		}
	}
	requireAfterAStep("with a volume", "PersistentVolume data")

	r.must(os.WriteFile(filepath.Join(r.dir, "fail-list"), nil, 0o644))
	r.DeleteLocalVolumes = true
	requireAfterAStep("with the pool's consent and a failing driver", "")
}

func TestWithdrawnPermissionMakesTheVolumesUnreadable(t *testing.T) {
	r := newRig(t)
	var denied atomic.Bool
	first := watch.NewFake()
	var opened atomic.Bool
	forbidden := apierrors.NewForbidden(v1.Resource(resourceVolumes), "", errors.New("no permission"))
	r.api.PrependWatchReactor(resourceVolumes, func(clienttesting.Action) (bool, watch.Interface, error) {
		if !opened.Swap(true) {
			return true, first, nil
		}
		return denied.Load(), nil, forbidden
	})
	r.started()
	unreadable := func() bool {
		c, _ := r.watches.cluster()
		return slices.Contains(c.unreadable, resourceVolumes)
	}
	if unreadable() {
		t.Fatal("the volumes are unreadable with the permission")
	}
	denied.Store(true)
	first.Stop()
	r.eventually("the stale cache does not count", unreadable)
	denied.Store(false)
	r.eventually("the volumes are readable again", func() bool { return !unreadable() })
}
