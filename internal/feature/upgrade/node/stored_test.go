// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredLocksKeepEveryField(t *testing.T) {
	stored.Each(t, "upgrade", "0.3", func(f *stored.Fixture) {
		for _, lease := range stored.Objects[coordinationv1.Lease](f, "upgrades") {
			record, err := parseRecord(lease, lease.Annotations)
			f.Must(err)
			f.Whole([]byte(lease.Annotations["tombolo.dev/host-upgrades"]), record)
		}
	})
}

func TestStoredPostponementKeepsEveryField(t *testing.T) {
	stored.Each(t, "pool", "0.7", func(f *stored.Fixture) {
		node := stored.Object[v1.Node](f, "burst-0")
		f.Whole([]byte(node.Annotations["tombolo.dev/host-upgrade-postponed"]), postponementOf(node))
	})
}
