// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	wireGuardDevice = "wg0"
	wireGuardPort   = 51820
	// wireGuardTimeout bounds the wait for a process's configuration socket.
	wireGuardTimeout = 30 * time.Second
)

// A wireGuardEnd is one of the tunnel's two machines.
type wireGuardEnd struct {
	machine *testbed.Host
	// address is that of the device.
	address string
	key     *ecdh.PrivateKey
}

// startWireGuard connects the client's host to the backend's worker, as an agent with WireGuard would be. It returns an address in the
// tunnel, which the worker translates to the backend's.
func (r *rig) startWireGuard(ctx context.Context, backendIP string) (address string, _ error) {
	nearKey, nearErr := ecdh.X25519().GenerateKey(rand.Reader)
	farKey, farErr := ecdh.X25519().GenerateKey(rand.Reader)
	if err := errors.Join(nearErr, farErr); err != nil {
		return "", err
	}
	near := wireGuardEnd{machine: r.host, address: "198.18.77.1", key: nearKey}
	far := wireGuardEnd{machine: r.cluster.Host(nodes.Worker), address: "198.18.77.2", key: farKey}
	if err := errors.Join(near.start(ctx, far), far.start(ctx, near)); err != nil {
		return "", fmt.Errorf("starting wireguard-go: %w", err)
	}
	_, err := far.machine.ExecInNetwork(ctx, "iptables", "-t", "nat", "-I", "PREROUTING", "-d", far.address, "-j", "DNAT", "--to-destination", backendIP)
	return far.address, err
}

func (e wireGuardEnd) start(ctx context.Context, peer wireGuardEnd) error {
	cmd := e.machine.Command(context.WithoutCancel(ctx), "wireguard-go", "--foreground", wireGuardDevice)
	if _, err := e.machine.Run("wireguard-go", cmd); err != nil {
		return err
	}
	if err := e.configure(ctx, peer); err != nil {
		return err
	}
	if _, err := e.machine.ExecInNetwork(ctx, "ip", "address", "add", e.address, "peer", peer.address, "dev", wireGuardDevice); err != nil {
		return err
	}
	_, err := e.machine.ExecInNetwork(ctx, "ip", "link", "set", wireGuardDevice, "up")
	return err
}

// configure uses the protocol of https://www.wireguard.com/xplatform/.
func (e wireGuardEnd) configure(ctx context.Context, peer wireGuardEnd) error {
	root, err := e.machine.Root()
	if err != nil {
		return err
	}
	var conn *net.UnixConn
	socket := &net.UnixAddr{Name: filepath.Join(root, "run/wireguard", wireGuardDevice+".sock")}
	if wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, wireGuardTimeout, true, func(context.Context) (bool, error) {
		conn, err = net.DialUnix("unix", nil, socket)
		return err == nil, nil
	}) != nil {
		return fmt.Errorf("waiting for the configuration socket: %w", err)
	}
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "set=1\nprivate_key=%x\nlisten_port=%d\npublic_key=%x\nendpoint=%s\nallowed_ip=%s/32\n\n",
		e.key.Bytes(), wireGuardPort, peer.key.PublicKey().Bytes(), netip.AddrPortFrom(peer.machine.Address(), wireGuardPort), peer.address)
	if err := errors.Join(err, conn.CloseWrite()); err != nil {
		return err
	}
	response, err := io.ReadAll(conn)
	if err == nil && strings.TrimSpace(string(response)) != "errno=0" {
		err = fmt.Errorf("the configuration was rejected with %q", response)
	}
	return err
}
