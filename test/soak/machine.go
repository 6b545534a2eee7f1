// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// restartDelay is RestartSec of the systemd unit.
const restartDelay = 2 * time.Second

var (
	wan      = testbed.PathProfile{Mbits: 50, RoundTrip: 40 * time.Millisecond, Loss: 0.001}
	joinedAs = regexp.MustCompile(`Joined as (\S+)\.`)
)

// A machine is a host behind a WAN, with a disk and a supervised tombolo host. Once it has joined, it is safe for concurrent use.
type machine struct {
	host     *testbed.Host
	disk     disk
	seed     uint64
	launcher *nodes.Tombolo
	// node is the name of the machine's Node.
	node string
	// runc is the path of that program.
	runc string

	mu             sync.Mutex
	path           *testbed.Path // nil while the machine is off
	stopService    func()
	removed        bool
	cuts           int // that are in progress
	containerdDown bool
	diskFull       bool
	runcBroken     bool
	disruptions    disruptions
}

// disruptions are the periods of the faults that may stop a machine's containers.
type disruptions struct{ powerLosses, fullDisks []period }

// A period is an interval of time.
type period struct{ from, to time.Time }

func (m *machine) String() string { return m.host.Name() + " (" + m.node + ")" }

// addMachine creates a machine and joins it to a pool. It retries the join until the context ends.
func (r *run) addMachine(ctx context.Context, name, invitation string, args ...string) (*machine, error) {
	host, err := r.cluster.AddHost(ctx, name, testbed.HostOptions{Fleet: true})
	if err != nil {
		return nil, err
	}
	m := &machine{host: host, disk: disk{host}, seed: r.seed, runc: filepath.Join(r.cluster.Bin(), "runc"), stopService: func() {}}
	_, endpoint, _ := strings.Cut(invitation, "@")
	m.launcher = nodes.NewJoiningHost(host, m.binary(), endpoint)
	m.launcher.DataDir = m.disk.path()
	m.launcher.HostArgs = append(args, fmt.Sprint("--metrics-address=:", metricsPort))
	if err := m.provision(ctx, r.release, invitation); err != nil {
		return nil, errors.Join(fmt.Errorf("adding machine %s: %w", name, err), m.remove(context.WithoutCancel(ctx)))
	}
	m.startService()
	return m, nil
}

func (m *machine) provision(ctx context.Context, release *release, invitation string) error {
	if err := errors.Join(m.host.ImportImages(ctx, release.workloadArchive), m.disk.format(ctx)); err != nil {
		return err
	}
	if err := m.attach(ctx); err != nil {
		return err
	}
	if _, err := m.host.Exec(ctx, "sh", "-ec", `install -D "$0" "$1"; sync -f "$1"`, release.installed().binary, m.binary()); err != nil {
		return err
	}
	return await(ctx, convergenceLimit, func() error {
		out, err := m.launcher.Join(ctx, invitation)
		match := joinedAs.FindStringSubmatch(out)
		if err != nil || match == nil {
			return errors.Join(err, fmt.Errorf("tombolo host join printed: %s", out))
		}
		m.node = match[1]
		return nil
	})
}

func (m *machine) binary() string { return m.disk.path("bin", "tombolo") }

// attach does the steps of a boot that precede the services.
func (m *machine) attach(ctx context.Context) (err error) {
	if err := errors.Join(m.disk.mount(ctx), addOwnerNetwork(ctx, m.host)); err != nil {
		return err
	}
	if m.path, err = m.host.AddPath(ctx, m.seed); err != nil {
		return err
	}
	m.applyProfile()
	return m.path.ChangeAddress(ctx)
}

func (m *machine) applyProfile() {
	profile := wan
	if m.cuts > 0 {
		profile.Loss = 1
	}
	if m.path != nil {
		m.path.SetProfile(profile)
	}
}

// startService runs tombolo host as its systemd unit does: it restarts the process, and leaves the process's children alone.
func (m *machine) startService() {
	ctx, cancel := context.WithCancel(context.Background())
	var supervisor sync.WaitGroup
	m.stopService = func() { cancel(); supervisor.Wait() }
	supervisor.Go(func() {
		every(ctx, restartDelay, func() {
			// The context kills only the main process. A failed start is retried like an exit.
			if p, err := m.host.Run("tombolo-host", m.launcher.HostCommand(ctx)); err == nil {
				<-p.Done()
			}
		})
	})
}

// detach takes the machine off the WAN before it ends tombolo host, so that the node receives no reset.
func (m *machine) detach() (err error) {
	if m.path != nil {
		err, m.path = errors.Join(m.host.Disconnect(context.Background()), m.path.Close()), nil
	}
	m.stopService()
	return err
}

// remove deletes the machine without notice, which its containers experience as a power loss.
func (m *machine) remove(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	from := time.Now()
	err := errors.Join(m.detach(), m.host.Remove(ctx))
	m.removed, m.disruptions.powerLosses = true, append(m.disruptions.powerLosses, period{from, time.Now()})
	return err
}

func (m *machine) pastDisruptions() disruptions {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.disruptions
}
