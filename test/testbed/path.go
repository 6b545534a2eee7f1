// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"strings"
	"sync"
)

// tunQueueLength holds the packets that the kernel sends while this process waits for a CPU.
const tunQueueLength = 16384

// A Path is an emulated WAN between a host and the test's network namespace. It carries the host's IPv4 packets to and from
// [Cluster.Address] and the addresses of [Cluster.AddAddress]. The traffic between hosts stays on the bridge.
//
// The calling process forwards the packets between two TUN devices, so the kernel needs no netem, and TCP at both ends sees the real
// delay and every loss. The methods are safe for concurrent use.
type Path struct {
	host                  *Host
	hostEnd, clusterEnd   *os.File
	fromHost, fromCluster *delayLine
	running               sync.WaitGroup

	addressMu sync.Mutex
	address   netip.Addr // the last one of ChangeAddress
}

// AddPath puts a path with the zero profile between the host and the test's network namespace. The seed determines which packets of
// each direction are lost. The caller must close the path.
//
// The host's default gateway must be the testbed's internet, and the host must not be behind NAT.
func (h *Host) AddPath(ctx context.Context, seed uint64) (*Path, error) {
	if h.gateway == nil || h.opts.BehindNAT {
		return nil, fmt.Errorf("adding a path to host %s: set HostOptions.Internet, and omit BehindNAT", h.name)
	}
	name := vethName(h.cluster.id, h.index)
	hostEnd, err := openTUN(name + "-h")
	if err != nil {
		return nil, err
	}
	clusterEnd, err := openTUN(name + "-c")
	if err != nil {
		return nil, errors.Join(err, hostEnd.Close())
	}
	p := &Path{
		host:        h,
		hostEnd:     hostEnd,
		clusterEnd:  clusterEnd,
		fromHost:    newDelayLine(rand.New(rand.NewPCG(seed, 0))), //nolint:gosec // the losses must be repeatable
		fromCluster: newDelayLine(rand.New(rand.NewPCG(seed, 1))), //nolint:gosec // the losses must be repeatable
	}
	p.running.Go(func() { p.fromHost.receive(hostEnd) })
	p.running.Go(func() { p.fromHost.deliver(clusterEnd) })
	p.running.Go(func() { p.fromCluster.receive(clusterEnd) })
	p.running.Go(func() { p.fromCluster.deliver(hostEnd) })
	if err := p.connect(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("adding a path to host %s: %w", h.name, err), p.Close())
	}
	return p, nil
}

// connect moves one device to the host, and routes the traffic through both.
func (p *Path) connect(ctx context.Context) error {
	pid, err := p.host.NamespacePID()
	if err != nil {
		return err
	}
	up := func(device *os.File) string {
		return fmt.Sprintf("link set %s mtu %d txqueuelen %d up", device.Name(), pathMTU, tunQueueLength)
	}
	if err := ip(ctx, up(p.clusterEnd), fmt.Sprintf("link set %s netns %d", p.hostEnd.Name(), pid)); err != nil {
		return err
	}
	if err := p.ipOnHost(ctx, up(p.hostEnd)); err != nil {
		return err
	}
	return p.SetCongestionControl(ctx, "")
}

// SetProfile applies a profile to the packets that are sent from now on.
func (p *Path) SetProfile(profile PathProfile) {
	p.fromHost.setProfile(profile)
	p.fromCluster.setProfile(profile)
}

// SetCongestionControl locks TCP at both ends to an algorithm, such as "cubic" or "bbr", which a socket cannot override. "" restores
// the machine's default and the socket's choice. Only new connections are affected, and the sockets of pods are not.
func (p *Path) SetCongestionControl(ctx context.Context, algorithm string) error {
	route := func(to netip.Prefix, device *os.File, source netip.Addr) string {
		command := fmt.Sprintf("route replace %s dev %s src %s", to, device.Name(), source)
		if algorithm != "" {
			command += " congctl lock " + algorithm
		}
		return command
	}
	cluster, host := p.host.cluster, p.host.Address()
	for _, to := range []netip.Prefix{netip.PrefixFrom(cluster.Address(), 32), cluster.addresses().extras()} {
		if err := p.ipOnHost(ctx, route(to, p.hostEnd, host)); err != nil {
			return err
		}
	}
	return ip(ctx, route(netip.PrefixFrom(host, 32), p.clusterEnd, cluster.Address()))
}

// ChangeAddress gives the host a new source address for its traffic to [Cluster.Address], as a renewed DHCP lease does. The connections
// from the address of the previous call lose their packets without a reset. The host's LAN address does not change.
func (p *Path) ChangeAddress(ctx context.Context) error {
	p.addressMu.Lock()
	defer p.addressMu.Unlock()
	cluster := p.host.cluster
	address, err := cluster.reserveAddress()
	if err != nil {
		return err
	}
	if err := ip(ctx, fmt.Sprintf("route add %s dev %s src %s", address, p.clusterEnd.Name(), cluster.Address())); err != nil {
		return err
	}
	commands := []string{
		fmt.Sprintf("address add %s/32 dev %s", address, p.hostEnd.Name()),
		fmt.Sprintf("route replace %s dev %s src %s", cluster.Address(), p.hostEnd.Name(), address),
	}
	if p.address.IsValid() {
		commands = append(commands, fmt.Sprintf("address delete %s/32 dev %s", p.address, p.hostEnd.Name()))
	}
	p.address = address
	for _, command := range commands {
		if err := p.ipOnHost(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

// Bytes returns the total size of the packets that have arrived, in both directions.
func (p *Path) Bytes() int64 { return p.fromHost.delivered.Load() + p.fromCluster.delivered.Load() }

// Close removes the path and drops its packets. The host's traffic returns to the bridge.
func (p *Path) Close() error {
	err := errors.Join(p.hostEnd.Close(), p.clusterEnd.Close())
	p.running.Wait()
	return err
}

func (p *Path) ipOnHost(ctx context.Context, command string) error {
	_, err := p.host.ExecInNetwork(ctx, "ip", strings.Fields(command)...)
	return err
}
