// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"os"
	"strings"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Reset reboots a machine that has Options.Reboots without a shutdown, and returns when root can log in again.
func (m *Machine) Reset(ctx context.Context) error {
	return m.awaitReboot(ctx, func() error {
		_, err := m.Run(ctx, "sync; (sleep 1; echo b > /proc/sysrq-trigger) < /dev/null > /dev/null 2>&1 &")
		return err
	})
}

// Reboot is like Reset, with an orderly shutdown.
func (m *Machine) Reboot(ctx context.Context) error {
	return m.awaitReboot(ctx, func() error {
		_, err := m.Run(ctx, "(sleep 1; systemctl reboot) < /dev/null > /dev/null 2>&1 &")
		return err
	})
}

// awaitReboot calls cause, and waits until the machine has booted again.
func (m *Machine) awaitReboot(ctx context.Context, cause func() error) error {
	before, err := m.boots()
	if err != nil {
		return err
	}
	if err := cause(); err != nil {
		return err
	}
	m.drop() // the reset would not close the connection
	err = wait.PollUntilContextTimeout(ctx, pollInterval, bootTimeout, false, func(context.Context) (bool, error) {
		now, err := m.boots()
		return now > before, err
	})
	if err != nil {
		return m.failure(err)
	}
	return m.awaitLogin(ctx)
}

func (m *Machine) boots() (int, error) {
	console, err := os.ReadFile(m.ConsoleFile())
	return strings.Count(string(console), "Linux version"), err
}
