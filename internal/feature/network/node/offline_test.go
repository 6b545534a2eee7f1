// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"maps"
	"net/netip"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
)

func TestOfflineHostCanReportOnlyValidIPsOfDesiredPods(t *testing.T) {
	pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "desired"}}
	reported := map[string]string{"10.0.0.2": "desired", "10.0.0.3": "deleted", "10.0.1.2": "desired", "no address": "desired"}
	got := acceptPods(reported, []*v1.Pod{pod}, func(_ types.UID, addr netip.Addr) error {
		if !netip.MustParsePrefix("10.0.0.0/24").Contains(addr) {
			return errors.New("it is in the pod CIDR of another node")
		}
		return nil
	})
	if want := map[netip.Addr]*v1.Pod{netip.MustParseAddr("10.0.0.2"): pod}; !maps.Equal(got, want) {
		t.Errorf("acceptPods() = %v, want %v", got, want)
	}
}

func TestControllerKeepsItsKeyAfterAHandBack(t *testing.T) {
	first, err := New(Options{Clock: clock.RealClock{}})
	if err != nil {
		t.Fatal(err)
	}
	second, err := New(Options{Clock: clock.RealClock{}, Previous: first})
	if err != nil {
		t.Fatal(err)
	}
	if before, after := first.peerPort.identity.Key, second.peerPort.identity.Key; before != after {
		t.Errorf("the key has changed from %s to %s", before, after)
	}
}
