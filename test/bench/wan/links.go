// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The links that -links selects.
const (
	linkTLS  = "tls"
	linkPool = "pool"
	linkWSS  = "wss"
	linkSSH  = "ssh"
)

var allLinks = []string{linkTLS, linkPool, linkWSS, linkSSH}

// nodeArgs are flags of every node.
var nodeArgs = append(nodes.GatewayFlags(),
	"--cluster-network=on",
	"--enable-system-log-handler",                                // for site.callHost
	"--eviction-hard=memory.available<100Mi,nodefs.available<1%", // the default evicts the pods on a nearly full disk
)

// dialedLinks has the links whose node dials the host. These nodes share an address, and a pool's hosts claim the lowest pod CIDRs.
var dialedLinks = map[string]struct {
	kind              nodes.Kind
	podCIDR, peerPort string
}{
	linkTLS: {nodes.TomboloTLS, "10.251.254.0/24", "18472"},
	linkSSH: {nodes.TomboloSSH, "10.251.255.0/24", "18473"},
}

// startDialed starts a host that its node dials.
func (r *rig) startDialed(ctx context.Context, s *site) (err error) {
	name, link := "edge-"+s.link, dialedLinks[s.link]
	if s.host, err = r.cluster.AddHost(ctx, name, testbed.HostOptions{Bare: true, Isolated: true}); err != nil {
		return err
	}
	if err := nodes.AuthorizeFullProfile(ctx, r.cluster, "system:node:"+name); err != nil {
		return err
	}
	args := append([]string{"--pod-cidr=" + link.podCIDR, "--peer-port=" + link.peerPort}, nodeArgs...)
	node, err := nodes.Start(ctx, r.cluster, s.host, link.kind, r.options.tombolo, args...)
	if err != nil {
		return err
	}
	s.node, s.restartHost = node.Name(), node.RestartHost
	return nil
}

// startPool starts a pool and lets the hosts of the sites join it. As behind a Service, most connections to a pool arrive at the pod of
// another slot, so all of them do here: at the last pod, whose slot stays free.
func (r *rig) startPool(ctx context.Context, sites []*site) (err error) {
	if err := nodes.AuthorizeFullProfile(ctx, r.cluster, fleet.Account); err != nil {
		return err
	}
	r.pool, err = fleet.Start(ctx, r.cluster, fleet.Options{
		Binary:         r.options.tombolo,
		Size:           len(sites) + 1,
		ReleaseAfter:   time.Hour,
		NodeArgs:       nodeArgs,
		NormalPriority: true,
	})
	if err != nil {
		return err
	}
	hosts, err := r.pool.AddHosts(ctx, len(sites), testbed.HostOptions{})
	if err != nil {
		return err
	}
	invitation, err := r.pool.Invitation(ctx, time.Hour)
	if err != nil {
		return err
	}
	token, _, _ := strings.Cut(invitation, "@")
	for i, host := range hosts {
		host.Endpoint = r.pool.Pods[len(sites)].LinkAddress()
		if sites[i].link == linkWSS {
			if host.Endpoint, err = startNginx(ctx, r.cluster, host.Endpoint); err != nil {
				return err
			}
			host.Env = []string{"SSL_CERT_FILE=" + r.cluster.CAFile()}
		}
		if err := r.pool.JoinAll(ctx, []*fleet.Host{host}, token+"@"+host.Endpoint); err != nil {
			return err
		}
		sites[i].host, sites[i].node, sites[i].restartHost = host.Host, host.Node(), host.Restart
	}
	return nil
}
