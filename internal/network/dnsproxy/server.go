// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsproxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"syscall"

	"github.com/miekg/dns"
	"golang.org/x/net/netutil"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/network/router"
)

// maxConnections bounds the TCP connections per address.
const maxConnections = 512

// Server serves DNS over UDP and TCP in the router's namespace.
type Server struct {
	servers []*dns.Server
	running sync.WaitGroup
}

// Listen serves handler at each address, which may be a wildcard.
func Listen(namespace *router.Namespace, addresses []netip.Addr, handler dns.Handler) (*Server, error) {
	s := &Server{}
	config := net.ListenConfig{Control: shareWithStandby}
	config.SetMultipathTCP(false)
	err := namespace.Do(func() error {
		for _, addr := range addresses {
			address, version := netip.AddrPortFrom(addr, router.DNSPort).String(), "6"
			if addr.Is4() {
				version = "4"
			}
			packets, err := config.ListenPacket(context.Background(), "udp"+version, address)
			if err != nil {
				return err
			}
			s.serve(&dns.Server{PacketConn: packets, UDPSize: dns.DefaultMsgSize, Handler: handler})
			listener, err := config.Listen(context.Background(), "tcp"+version, address)
			if err != nil {
				return err
			}
			s.serve(&dns.Server{Listener: netutil.LimitListener(listener, maxConnections), Handler: handler})
		}
		return nil
	})
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("serving cluster DNS: %w", err)
	}
	return s, nil
}

// serve returns once the server has started, because Shutdown does not stop it before that.
func (s *Server) serve(server *dns.Server) {
	started := make(chan struct{})
	server.NotifyStartedFunc = sync.OnceFunc(func() { close(started) })
	s.servers = append(s.servers, server)
	s.running.Go(func() {
		defer server.NotifyStartedFunc()
		_ = server.ActivateAndServe() // if the socket fails, the standby gets the queries
	})
	<-started
}

// Close stops the servers and waits for their handlers.
func (s *Server) Close() {
	for _, server := range s.servers {
		_ = server.Shutdown() // fails only for a server that has stopped
	}
	s.running.Wait()
}

// shareWithStandby lets a specific address and the wildcard address be bound to the same port.
func shareWithStandby(network, _ string, raw syscall.RawConn) (err error) {
	option := unix.SO_REUSEADDR
	if strings.HasPrefix(network, "tcp") {
		option = unix.SO_REUSEPORT
	}
	controlErr := raw.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, option, 1) })
	return errors.Join(controlErr, err)
}
