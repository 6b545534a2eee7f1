// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// parallelSetups limits how many machines are created at once.
const parallelSetups = 4

// A Host is a machine that can join the pool.
type Host struct {
	*testbed.Host
	// Slot is valid after Join, and Process after Connect.
	Slot    int
	Process *testbed.Process
	// Binary, if set, replaces Options.Binary.
	Binary string
	// Args are further flags for Connect.
	Args []string
	// Endpoint is the address that Connect dials, or "" for the load balancer.
	Endpoint string
	// Env is added to the environment of tombolo, as NAME=VALUE.
	Env []string

	pool *Pool
}

// AddHosts creates the machines vm-0, vm-1 and so on.
func (p *Pool) AddHosts(ctx context.Context, count int, options testbed.HostOptions) ([]*Host, error) {
	options.Fleet = true
	hosts := make([]*Host, count)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelSetups)
	for i := range hosts {
		group.Go(func() error {
			machine, err := p.cluster.AddHost(ctx, fmt.Sprintf("vm-%d", i), options)
			hosts[i] = &Host{Host: machine, pool: p}
			return err
		})
	}
	return hosts, group.Wait()
}

// Node is the name of the host's Node.
func (h *Host) Node() string { return NodeName(h.Slot) }

func (h *Host) binary() string { return cmp.Or(h.Binary, h.pool.options.Binary) }

func (h *Host) launcher() *nodes.Tombolo {
	l := nodes.NewJoiningHost(h.Host, h.binary(), cmp.Or(h.Endpoint, h.pool.Balancer.Address()))
	l.HostArgs = h.Args
	l.HostEnv = h.Env
	return l
}

// Tombolo runs a subcommand of "tombolo host" on the host, and returns its standard output. The error includes its standard error.
func (h *Host) Tombolo(ctx context.Context, args ...string) (string, error) {
	return h.Exec(ctx, "env", h.tomboloArgs(args)...)
}

// TomboloCommand returns the command that Tombolo would run.
func (h *Host) TomboloCommand(ctx context.Context, args ...string) *exec.Cmd {
	return h.Command(ctx, "env", h.tomboloArgs(args)...)
}

func (h *Host) tomboloArgs(args []string) []string {
	return slices.Concat(h.Env, []string{h.binary(), "host"}, args, h.launcher().PathFlags())
}

var joinedAs = regexp.MustCompile(`Joined as ` + Name + `-(\d+)\.`)

// Join runs "tombolo host join", and records the slot that it prints.
func (h *Host) Join(ctx context.Context, invitation string) error {
	l := h.launcher()
	out, err := l.Join(ctx, invitation, append(l.PathFlags(), "--timeout", awaitTimeout.String())...)
	if err != nil {
		return fmt.Errorf("%s: %w", h.Name(), err)
	}
	match := joinedAs.FindStringSubmatch(out)
	if match == nil {
		return fmt.Errorf("%s: tombolo host join printed no node name: %q", h.Name(), out)
	}
	h.Slot, err = strconv.Atoi(match[1])
	return err
}

// Connect starts "tombolo host --connect" without waiting for it.
func (h *Host) Connect(ctx context.Context) (err error) {
	h.Process, err = h.Run("tombolo-host", h.launcher().HostCommand(context.WithoutCancel(ctx)))
	return err
}

// Restart replaces the process that Connect has started, without waiting for the link.
func (h *Host) Restart(ctx context.Context) error {
	if err := h.Process.Stop(ctx); err != nil {
		return err
	}
	return h.Connect(ctx)
}

// JoinAll joins and connects all hosts at once, and waits until their Nodes are Ready.
func (p *Pool) JoinAll(ctx context.Context, hosts []*Host, invitation string) error {
	err := AtOnce(hosts, func(h *Host) error {
		if err := h.Join(ctx, invitation); err != nil {
			return err
		}
		return h.Connect(ctx)
	})
	if err != nil {
		return err
	}
	return Await(ctx, hosts, func(h *Host) error { return p.NodeReady(ctx, h.Node()) })
}
