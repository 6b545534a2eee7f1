// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The names of the hosts and of their nodes, the same on both sides.
const (
	hostName       = "node-1"
	secondHostName = "node-2"
)

// run runs a selection on one kind of node, with a new control plane and host.
func (r *runner) run(ctx context.Context, kind nodes.Kind, s selection) (results Results, err error) {
	begin := time.Now()
	dir := filepath.Join(r.output, string(kind))
	set := images.ConformanceSet
	if s.pair {
		set = images.NetworkSet
	}
	if s.pool {
		set = images.ExtendedSet
	}
	options := testbed.Options{Log: r.out, Bin: r.bin, Images: set, FeatureGates: r.gates, SaveCPU: true}
	if s.dra {
		options.APIServerFlags = []string{draBetaAPIs}
	}
	cluster, err := testbed.Start(ctx, options)
	if err != nil {
		return nil, err
	}
	defer func() {
		err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx)))
		// Only the logs remain in the state directory.
		err = errors.Join(err, keepLogs(cluster.LogDir(), filepath.Join(dir, "logs")), os.RemoveAll(cluster.StateDir()))
	}()
	registry, err := serveImages(ctx, cluster)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, registry.close()) }()
	var node *nodes.Node
	switch {
	case s.pool:
		err = nodes.StartPool(ctx, cluster, r.tombolo, registry.url)
	case s.pair:
		err = nodes.StartPair(ctx, cluster, nodes.PairOptions{
			Kind: kind, Binary: r.tombolo, Registry: registry.url, Plugins: s.plugins, Site: r.site, Cilium: r.cilium && kind != nodes.Kubelet,
		})
	default:
		node, err = r.startNode(ctx, cluster, hostName, kind, registry.url, s.plugins)
	}
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(r.out, "%s is Ready after %s; the suite runs with %d processes, output in %s\n", kind, seconds(time.Since(begin)), r.processes, dir)
	begin = time.Now()
	switch {
	case s.dra:
		results, err = r.runDRA(ctx, cluster, node, registry.url, s, dir)
	case s.pool:
		results, err = runSuite(ctx, cluster, s, r.processes, dir, r.out, "--num-nodes=2")
	default:
		results, err = runSuite(ctx, cluster, s, r.processes, dir, r.out)
	}
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(r.out, "%s: %s, in %s\n", kind, results.summary(), time.Since(begin).Round(time.Second))
	if r.site && s.pair && kind != nodes.Kubelet {
		err = r.requireDirectTraffic(ctx, cluster)
	}
	return results, err
}

// requireDirectTraffic prevents a pass of -site in which the traffic has crossed the links.
func (r *runner) requireDirectTraffic(ctx context.Context, cluster *testbed.Cluster) error {
	for _, name := range []string{hostName, secondHostName} {
		count, err := nodes.DirectConnections(ctx, cluster, name)
		if err != nil {
			return err
		}
		fmt.Fprintf(r.out, "%s received %d TCP connections on the direct path\n", name, count)
	}
	return nil
}

// startNode adds the host and starts its node. Tombolo gets a bare host and installs its built-in pod network, unless -bridge is set. That
// network uses the CIDR that the testbed routes to the host, because some tests connect to pod IPs from the API server. With plugins, a
// host that has the bridge plugin also runs kube-proxy.
func (r *runner) startNode(ctx context.Context, cluster *testbed.Cluster, name string, kind nodes.Kind, registry string, plugins []string) (*nodes.Node, error) {
	builtIn := kind != nodes.Kubelet && !r.bridge
	host, err := cluster.AddHost(ctx, name, testbed.HostOptions{Registry: registry, Internet: true, Bare: builtIn})
	if err != nil {
		return nil, err
	}
	if err := host.ImportPluginImages(ctx, plugins...); err != nil {
		return nil, err
	}
	var args []string
	if builtIn {
		args = []string{"--pod-cidr=" + host.PodCIDR().String()}
		if err := nodes.AuthorizeClusterNetwork(ctx, cluster, name); err != nil {
			return nil, err
		}
	}
	node, err := nodes.Start(ctx, cluster, host, kind, r.tombolo, args...)
	if err == nil && !builtIn && len(plugins) > 0 {
		_, err = nodes.StartKubeProxy(ctx, cluster, host)
	}
	return node, err
}

// keepLogs moves the logs of a testbed over those of an earlier run.
func keepLogs(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(from))
}

// registry serves the images from the test's network namespace.
type registry struct {
	url    string
	server *http.Server
	images *images.Registry
	done   chan error
}

// serveImages starts a registry that hosts reach. The caller closes it.
func serveImages(ctx context.Context, cluster *testbed.Cluster) (*registry, error) {
	archive, err := cluster.ImageArchive(ctx)
	if err != nil {
		return nil, err
	}
	all, err := images.OpenRegistry(archive)
	if err != nil {
		return nil, err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", net.JoinHostPort(cluster.Address().String(), "0"))
	if err != nil {
		return nil, errors.Join(err, all.Close())
	}
	r := &registry{
		url: "http://" + listener.Addr().String(), images: all, done: make(chan error, 1),
		server: &http.Server{Handler: all, ReadHeaderTimeout: time.Minute},
	}
	go func() { r.done <- r.server.Serve(listener) }()
	return r, nil
}

func (r *registry) close() error {
	err := r.server.Close()
	if served := <-r.done; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return errors.Join(err, r.images.Close())
}
