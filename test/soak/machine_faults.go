// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"time"
)

const (
	// breakRunc replaces the runc $0 with a script in the directory $1 that cannot create containers. It passes the other commands on,
	// so that the fault excuses no missing hook or stop signal.
	breakRunc = `install "$0" "$1/runc"
cat >"$1/broken-runc" <<EOF
#!/bin/sh
case " \$* " in *" create "*) exit 1 ;; esac
exec "$1/runc" "\$@"
EOF
chmod +x "$1/broken-runc"
mount --bind "$1/broken-runc" "$0"`
	// repairRunc unmounts lazily, because a call of the script may be in flight.
	repairRunc = `umount --lazy "$0"`
)

// during runs a fault of a running machine: begin, wait and end. The other lane may act during wait, and the cloud may remove the machine.
func (m *machine) during(begin func() error, wait func(), end func() error) error {
	m.mu.Lock()
	err := errNoTarget
	if m.path != nil {
		err = begin()
	}
	m.mu.Unlock()
	if err != nil {
		return err
	}
	wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.removed {
		return nil
	}
	return end()
}

func (m *machine) cutLink(wait func()) error {
	add := func(cuts int) func() error {
		return func() error {
			m.cuts += cuts
			m.applyProfile()
			return nil
		}
	}
	return m.during(add(1), wait, add(-1))
}

func (m *machine) changeAddress(ctx context.Context, wait func()) error {
	return m.during(func() error { return m.path.ChangeAddress(ctx) }, wait, func() error { return nil })
}

func (m *machine) restartContainerd(ctx context.Context, wait func()) error {
	return m.during(func() error {
		if m.containerdDown {
			return errNoTarget
		}
		m.containerdDown = true
		return m.host.KillContainerd()
	}, wait, func() error {
		m.containerdDown = false
		if m.path == nil {
			return nil // the boot starts it
		}
		return m.host.StartContainerd(ctx)
	})
}

func (m *machine) fillDisk(wait func()) error {
	from := time.Now()
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.disruptions.fullDisks = append(m.disruptions.fullDisks, period{from, time.Now()})
	}()
	return m.during(func() error {
		if m.diskFull {
			return errNoTarget
		}
		m.diskFull = true
		return m.disk.fill()
	}, wait, func() error {
		m.diskFull = false
		if m.path == nil {
			return nil // the boot frees it
		}
		return m.disk.free()
	})
}

// setRuncBroken also works for a machine that is off, whose boot then applies the change.
func (m *machine) setRuncBroken(ctx context.Context, broken bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.runcBroken = broken
	switch {
	case m.path == nil:
		return nil
	case broken:
		return m.changeRunc(ctx, breakRunc)
	}
	return m.changeRunc(ctx, repairRunc)
}

func (m *machine) changeRunc(ctx context.Context, script string) error {
	return errorOf(m.host.Exec(ctx, "sh", "-ec", script, m.runc, m.host.Dir()))
}

func (m *machine) losePower(ctx context.Context, wait func()) error {
	return m.during(func() error {
		from := time.Now()
		defer func() { m.disruptions.powerLosses = append(m.disruptions.powerLosses, period{from, time.Now()}) }()
		return m.disk.losePower(func() error { return errors.Join(m.detach(), m.host.PowerOff(ctx)) })
	}, wait, func() error { return m.boot(ctx) })
}

// boot starts a machine after a power loss. The other lane's fault continues.
func (m *machine) boot(ctx context.Context) error {
	if err := m.disk.awaitDetached(ctx); err != nil {
		return err
	}
	if err := m.host.PowerOn(ctx); err != nil {
		return err
	}
	if err := m.attach(ctx); err != nil {
		return err
	}
	if !m.diskFull {
		if err := m.disk.free(); err != nil {
			return err
		}
	}
	if m.runcBroken {
		if err := m.changeRunc(ctx, breakRunc); err != nil {
			return err
		}
	}
	m.startService()
	if m.containerdDown {
		return nil
	}
	return m.host.StartContainerd(ctx)
}
