// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"io"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// An apiBalancer stands for a load balancer with several API servers, each of which can die without a reset.
type apiBalancer struct {
	port   int
	deaths atomic.Int64
}

func startAPIBalancer(t *testing.T, cluster *testbed.Cluster) *apiBalancer {
	t.Helper()
	listener, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.AddrPortFrom(cluster.Address(), 0)))
	framework.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	b := &apiBalancer{port: listener.Addr().(*net.TCPAddr).Port}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go b.forward(client, strings.TrimPrefix(cluster.Server(), "https://"))
		}
	}()
	return b
}

// killServer silences all open connections. New ones work.
func (b *apiBalancer) killServer() { b.deaths.Add(1) }

func (b *apiBalancer) forward(client net.Conn, address string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	deaths := b.deaths.Load()
	alive := func() bool { return b.deaths.Load() == deaths }
	go func() {
		_, _ = io.Copy(writerWhile{client, alive}, server)
		if alive() {
			client.Close()
		}
	}()
	_, _ = io.Copy(writerWhile{server, alive}, client)
}

// writerWhile discards the data once alive returns false.
type writerWhile struct {
	to    io.Writer
	alive func() bool
}

func (w writerWhile) Write(data []byte) (int, error) {
	if !w.alive() {
		return len(data), nil
	}
	return w.to.Write(data)
}
