// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"fmt"
	"path/filepath"
)

// CutPower kills the emulator, so that the machine loses its page cache.
func (m *Machine) CutPower() error {
	defer m.drop()
	return m.process.Kill()
}

// PowerOn boots a machine that is off, and returns when root can log in.
func (m *Machine) PowerOn(ctx context.Context) error {
	if err := m.startEmulator(ctx); err != nil {
		return err
	}
	return m.awaitLogin(ctx)
}

func (m *Machine) startEmulator(ctx context.Context) error {
	line := m.hardware.command()
	cmd := m.cluster.Command(context.WithoutCancel(ctx), line[0], line[1:]...)
	cmd.Env = append(cmd.Env, "TMPDIR="+filepath.Dir(m.hardware.payload)) // for the overlay of a machine without a persistent disk
	process, err := m.cluster.Run(m.name+"-console", cmd)
	if err != nil {
		return err
	}
	m.process = process
	return nil
}

// Reimage replaces the persistent disk of a machine that is off with a newly installed one.
func (m *Machine) Reimage(ctx context.Context) error {
	out, err := m.cluster.Command(ctx, "cp", "--sparse=always", m.image.disk(), m.hardware.disk).CombinedOutput()
	if err != nil {
		return fmt.Errorf("copying the disk: %w: %s", err, out)
	}
	return nil
}
