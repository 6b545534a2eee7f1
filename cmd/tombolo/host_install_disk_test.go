// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

func TestInstallAcceptsANearlyFullDiskOnlyWithoutImageGC(t *testing.T) {
	m := newBareMachine(t)
	nearlyFull := host.Filesystem{CapacityBytes: 100 << 30, AvailableBytes: 2 << 30, Inodes: 1e6, InodesAvailable: 2e4}
	m.effects.disk = nearlyFull
	m.write("etc/tombolo/environment", "TOMBOLO_IMAGE_GC_HIGH_THRESHOLD=90\n")
	m.want(exitFailure, "needs 10240 MiB", m.command("install", m.invitation)...)

	m.write("etc/tombolo/environment", "TOMBOLO_IMAGE_GC_HIGH_THRESHOLD=100\n")
	m.effects.disk.AvailableBytes = 400 << 20
	m.want(exitFailure, "needs 500 MiB", m.command("install", m.invitation)...)

	m.effects.disk = nearlyFull
	m.install()
}
