// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/bench/pods"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const backendName = "backend"

// A rig is the cluster with one site per link. The nodes, nginx and the server for plain TCP run in the test's network namespace, which
// is the cluster's side of every path.
type rig struct {
	cluster *testbed.Cluster
	options *options
	program pods.Program
	backend pods.Pod
	// pool is nil if no link needs it.
	pool  *fleet.Pool
	sites []*site
}

// start returns when the pods of all sites run. The caller must call close, also after an error.
func (r *rig) start(ctx context.Context) (err error) {
	if r.program, err = pods.Install(ctx, r.cluster); err != nil {
		return err
	}
	var pooled []*site
	var group errgroup.Group
	for _, link := range r.options.links {
		s := &site{link: link, cluster: r.cluster}
		r.sites = append(r.sites, s)
		if _, dialed := dialedLinks[link]; dialed {
			group.Go(func() error { return r.startDialed(ctx, s) })
		} else {
			pooled = append(pooled, s)
		}
	}
	if len(pooled) > 0 {
		group.Go(func() error { return r.startPool(ctx, pooled) })
	}
	service, backendErr := r.startBackend(ctx)
	if err := errors.Join(backendErr, group.Wait()); err != nil {
		return err
	}
	plain := serverAt(r.cluster.Address().String())
	_, err = r.cluster.Run(plainServerCommand, r.cluster.Command(context.WithoutCancel(ctx), r.program.Path, plainServerCommand, plain))
	if err != nil {
		return err
	}
	return fleet.AtOnce(r.sites, func(s *site) (err error) {
		if s.path, err = s.host.AddPath(ctx, r.options.seed); err != nil {
			return err
		}
		return s.startClients(ctx, r.program, service, plain)
	})
}

// startBackend starts a kubelet node with the cluster DNS, a gateway and the backend's pod, and returns the address of its Service.
func (r *rig) startBackend(ctx context.Context) (string, error) {
	worker, err := nodes.StartClusterNetwork(ctx, r.cluster)
	if err != nil {
		return "", err
	}
	if err := r.cluster.AddRoute(ctx, r.cluster.ServiceCIDR(), worker.Host); err != nil {
		return "", err
	}
	if err := nodes.StartGateway(ctx, r.cluster, worker.Host, r.options.tombolo, testbed.TomboloPool()); err != nil {
		return "", err
	}
	if r.backend, err = r.program.Start(ctx, backendName, worker.Name(), worker.Host); err != nil {
		return "", err
	}
	clusterIP, err := pods.CreateService(ctx, r.cluster, backendName, v1.ServicePort{Port: serverPort})
	return serverAt(clusterIP), err
}

func serverAt(ip string) string { return net.JoinHostPort(ip, strconv.Itoa(serverPort)) }

// measure returns the rows of a scenario for all links. A link's rows end at its first failure.
func (r *rig) measure(ctx context.Context, s scenario) ([]row, error) {
	if err := r.backend.SetCongestionControl(ctx, s.congestion); err != nil {
		return nil, err
	}
	rows, failures := make([][]row, len(r.sites)), make([]error, len(r.sites))
	var group errgroup.Group
	if s.profile.exclusive || r.options.serial {
		group.SetLimit(1)
	}
	for i, site := range r.sites {
		group.Go(func() error {
			c := &cell{site: site, scenario: s, warmUp: r.options.warmUp, duration: r.options.duration, runs: r.options.runs}
			if err := c.measure(ctx); err != nil {
				failures[i] = fmt.Errorf("measuring %s on %s with %s: %w", site.link, s.profile.name, s.congestion, err)
			}
			rows[i] = c.rows
			return nil
		})
	}
	err := errors.Join(group.Wait(), errors.Join(failures...))
	return slices.Concat(rows...), err
}

func (r *rig) close() {
	for _, s := range r.sites {
		if s.path != nil {
			s.path.Close()
		}
	}
	if r.pool != nil {
		r.pool.Close()
	}
}
