// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// newBootID hides the machine's boot ID behind a random one.
const newBootID = `cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id`

// PowerOff kills every process of the host. Its mounts, cgroups, network objects and /run are lost, and its other files stay. The caller
// must close the host's [Path] first.
func (h *Host) PowerOff(ctx context.Context) error {
	c := h.cluster
	err := errors.Join(removeLinks(ctx, vethName(c.id, h.index)), removeCgroup(ctx, filepath.Join(runCgroup(c.id), h.name)))
	if err == nil {
		err = errors.Join(os.Remove(filepath.Join(h.Dir(), pidFile)), os.RemoveAll(filepath.Join(h.Dir(), "containerd", "state")))
	}
	if err != nil {
		return fmt.Errorf("powering off host %s: %w", h.name, err)
	}
	return nil
}

// PowerOn boots a host after PowerOff, with a new boot ID. It does not start containerd.
func (h *Host) PowerOn(ctx context.Context) error {
	err := h.create(ctx)
	if err == nil {
		_, err = h.Exec(ctx, "sh", "-ec", newBootID)
	}
	if err != nil {
		return fmt.Errorf("powering on host %s: %w", h.name, err)
	}
	return nil
}
