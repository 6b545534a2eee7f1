// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"io"
	"net"
	"net/url"
	"path/filepath"
	"sync"

	"k8s.io/client-go/tools/clientcmd"
)

// APIGate is a proxy between one node and the API server, which a test can close without affecting other clients.
type APIGate struct {
	listener net.Listener
	server   string
	wg       sync.WaitGroup

	mu     sync.Mutex
	closed bool
	conns  map[net.Conn]bool
}

// StartAPIGate starts a gate, which runs until the test finishes, and returns it with a node kubeconfig that points to it.
func StartAPIGate(f *Fixture) (g *APIGate, kubeconfig string) {
	f.Helper()
	file, err := f.Env.Cluster.NodeKubeconfig(f.NodeName)
	Must(f.T, err)
	config, err := clientcmd.LoadFromFile(file)
	Must(f.T, err)
	server, err := url.Parse(f.Env.Cluster.Server())
	Must(f.T, err)
	listener, err := net.Listen("tcp", net.JoinHostPort(f.Env.Cluster.Address().String(), "0"))
	Must(f.T, err)
	g = &APIGate{listener: listener, server: server.Host, conns: map[net.Conn]bool{}}
	g.wg.Go(g.run)
	f.Cleanup(g.end)
	for _, c := range config.Clusters { // the certificate is for the address, whatever the port
		c.Server = "https://" + listener.Addr().String()
	}
	kubeconfig = filepath.Join(f.TempDir(), "kubeconfig.yaml")
	Must(f.T, clientcmd.WriteToFile(*config, kubeconfig))
	return g, kubeconfig
}

func (g *APIGate) run() {
	for {
		in, err := g.listener.Accept()
		if err != nil {
			return // the end
		}
		out, err := net.Dial("tcp", g.server)
		if err != nil || !g.enter(in, out) {
			_ = in.Close()
			if err == nil {
				_ = out.Close()
			}
			continue
		}
		for _, way := range [][2]net.Conn{{in, out}, {out, in}} {
			g.wg.Go(func() {
				_, _ = io.Copy(way[0], way[1])
				g.leave(in, out)
			})
		}
	}
}

func (g *APIGate) enter(conns ...net.Conn) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range conns {
		g.conns[c] = true
	}
	return !g.closed
}

func (g *APIGate) leave(conns ...net.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range conns {
		_ = c.Close()
		delete(g.conns, c)
	}
}

// SetClosed closes or opens the gate. A closed gate passes nothing and breaks existing connections.
func (g *APIGate) SetClosed(closed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = closed
	if closed {
		for c := range g.conns {
			_ = c.Close()
		}
	}
}

func (g *APIGate) end() {
	_ = g.listener.Close()
	g.SetClosed(true)
	g.wg.Wait()
}
