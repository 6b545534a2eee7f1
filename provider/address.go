// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
)

// addressPeriod is how often the address of this process is found anew, and addressTimeout for how long, as names may have to be resolved.
const (
	addressPeriod  = time.Minute
	addressTimeout = 10 * time.Second
)

// address is where the API server reaches the kubelet API. Unless the user has given it, it changes with the machine's, as after a new lease of DHCP.
type address struct {
	find    func(context.Context) (netip.Addr, error) // nil if it does not change
	current atomic.Pointer[netip.Addr]
}

// fixedAddress is the one that the user gave: as the node's, or as the one to listen on. It is nil if neither says where others reach it.
func fixedAddress(nodeIP netip.Addr, listen string) *address {
	if !nodeIP.IsValid() {
		on, err := netip.ParseAddrPort(listen)
		if err != nil || on.Addr().IsUnspecified() {
			return nil
		}
		nodeIP = on.Addr().Unmap().WithZone("")
	}
	a := &address{}
	a.current.Store(&nodeIP)
	return a
}

// get may be called by several goroutines. The address is not valid before it was found.
func (a *address) get() netip.Addr {
	if ip := a.current.Load(); ip != nil {
		return *ip
	}
	return netip.Addr{}
}

// refresh finds it, and leaves it as it is if that fails, or if this machine has no other than a loopback address at the moment.
func (a *address) refresh(ctx context.Context) error {
	ip, err := a.find(ctx)
	if err == nil && (!ip.IsLoopback() || !a.get().IsValid()) {
		a.current.Store(&ip)
	}
	return err
}

// run follows changes until ctx ends.
func (a *address) run(ctx context.Context, clk clock.Clock, logger *slog.Logger) {
	if a.find == nil {
		return
	}
	timer := clk.NewTimer(addressPeriod)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C():
		}
		former := a.get()
		attempt, cancel := context.WithTimeout(ctx, addressTimeout)
		if err := a.refresh(attempt); err == nil && a.get() != former {
			logger.Info("This machine has another address, and the node with it", "address", a.get(), "former", former)
		}
		cancel()
		timer.Reset(addressPeriod)
	}
}

// ownAddress returns the address of this machine from which the API server is reached, which is the one most likely to be reached by it. If
// that is a loopback address, something on this machine is in between, such as a tunnel or a balancer, and others reach it, like a kubelet, at
// the address of its default route. No packet is sent.
func ownAddress(ctx context.Context, config *rest.Config) (netip.Addr, error) {
	local, err := routeTo(ctx, config)
	if err != nil || !local.IsLoopback() {
		return local, err
	}
	if ip, err := utilnet.ChooseHostInterface(); err == nil {
		if addr, ok := netip.AddrFromSlice(ip); ok {
			return addr.Unmap(), nil
		}
	}
	return local, nil // a machine with no other network
}

func routeTo(ctx context.Context, config *rest.Config) (netip.Addr, error) {
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("reading the address of the API server: %w", err)
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "udp", hostPort(server))
	if err != nil {
		return netip.Addr{}, fmt.Errorf("finding the route to the API server %s: %w", server.Host, err)
	}
	defer conn.Close()
	local, err := netip.ParseAddrPort(conn.LocalAddr().String())
	if err != nil {
		return netip.Addr{}, fmt.Errorf("reading the local address of the route to %s: %w", server.Host, err)
	}
	return local.Addr().Unmap().WithZone(""), nil
}

// hostPort is the address of a URL with its port.
func hostPort(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = "443"
		if u.Scheme == "http" {
			port = "80"
		}
	}
	return net.JoinHostPort(u.Hostname(), port)
}
