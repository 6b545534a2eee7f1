// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodenet

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/network/netpb"
	"github.com/tombolo-dev/tombolo/internal/network/services"
	"github.com/tombolo-dev/tombolo/internal/network/tunnel"
	"github.com/tombolo-dev/tombolo/link/safetext"
)

const (
	// hostTimeout leaves time to copy the plugin to a slow disk.
	hostTimeout = time.Minute
	// apiTimeout is short, because pod traffic waits for a reconciliation after each reconnection.
	apiTimeout = 5 * time.Second
	// claimPeriod is how often the node verifies that its Leases still exist.
	claimPeriod = 10 * time.Minute
)

// reconcile brings the host's network in line with the settings. After a transient error, the host keeps its previous state.
func (c *Controller) reconcile(ctx context.Context) error {
	found := warnings{}
	offReason, err := c.configure(ctx, found)
	if isTransient(err) {
		c.opts.Logger.Debug("Failed to configure the host's network", "error", err)
		return err
	}
	if err != nil {
		offReason = safetext.Excerpt(err.Error())
	}
	c.problems = c.report(c.problems, found)
	c.logState(offReason)
	c.markDecided()
	return err
}

// configure returns why the cluster network is off, or "". It adds the problems that need the owner's attention to found.
func (c *Controller) configure(ctx context.Context, found warnings) (offReason string, err error) {
	host, err := callHost(ctx, c.opts.Host.Inspect, &netpb.InspectRequest{})
	if errdefs.IsNotImplemented(err) {
		c.turnOff()
		return "the host runs a version without the cluster network: upgrade tombolo host", nil
	} else if err != nil {
		return "", err
	}
	decision := c.opts.Decide(host)
	addProblems(found, host, decision)
	req := &netpb.ConfigureRequest{}
	if decision.BuiltIn {
		if req.PodCidrs, err = c.podCIDRs(ctx, host); err != nil {
			if !isTransient(err) {
				found.add(netpb.ReasonPodNetworkFailed, "Failed to claim a pod CIDR: %v", err)
			}
			if len(host.GetPodCidrs()) == 0 {
				return "", err
			}
		}
	}
	if offReason = decision.NoClusterNetwork; offReason == "" {
		if err := c.watch(ctx); isDenied(err) {
			offReason = fmt.Sprintf("%v; grant list and watch on endpointslices and servicecidrs, or set --cluster-network=off", err)
			found.add(netpb.ReasonClusterNetworkFailed, "Pods cannot reach the cluster: %s", offReason)
		} else if err != nil {
			return "", err
		}
	}
	if offReason == "" {
		req.Cluster = c.rebuild()
		c.ensureTunnels(ctx)
	} else {
		c.turnOff()
	}
	return offReason, c.apply(ctx, req, host, found)
}

// apply sends the request. If the host rejects new pod CIDRs, the cluster network carries on with the installed ones.
func (c *Controller) apply(ctx context.Context, req *netpb.ConfigureRequest, host *netpb.InspectResponse, found warnings) error {
	err := c.send(ctx, req)
	changesCIDRs := len(req.PodCidrs) > 0 && !slices.Equal(req.PodCidrs, host.GetPodCidrs())
	if err != nil && !isTransient(err) && changesCIDRs && len(host.GetPodCidrs()) > 0 {
		found.add(netpb.ReasonPodNetworkFailed, "Failed to change the pod CIDRs to %v: %v", req.PodCidrs, err)
		req.PodCidrs, changesCIDRs = nil, false
		err = c.send(ctx, req)
	}
	switch {
	case err == nil || isTransient(err):
	case changesCIDRs || req.Cluster == nil:
		found.add(netpb.ReasonPodNetworkFailed, "Failed to set up the pod network: %v", err)
	default:
		found.add(netpb.ReasonClusterNetworkFailed, "Failed to set up the cluster network: %v", err)
	}
	return err
}

func addProblems(found warnings, host *netpb.InspectResponse, d Decision) {
	if d.NoPodNetwork != "" {
		found.add(netpb.ReasonPodNetworkFailed, "The host has no CNI configuration, and the built-in pod network is not installed: %s", d.NoPodNetwork)
	}
	if d.Unexpected {
		found.add(netpb.ReasonClusterNetworkFailed, "Pods cannot reach the cluster: %s", d.NoClusterNetwork)
	}
	for _, chain := range host.GetDroppingChains() {
		if d.BuiltIn && !chain.GetManaged() {
			found.add(netpb.ReasonForwardingBlocked, "Forwarding is restricted: %s", ForwardingRemedy(chain.GetName()))
		}
	}
}

// add sanitizes the message, because parts of it come from the host.
func (w warnings) add(reason, format string, args ...any) {
	w[warning{reason, safetext.Excerpt(fmt.Sprintf(format, args...))}] = true
}

// podCIDRs returns the CIDRs for the built-in pod network, or none to keep the installed ones.
func (c *Controller) podCIDRs(ctx context.Context, host *netpb.InspectResponse) ([]string, error) {
	if len(c.opts.PodCIDRs) > 0 || len(c.opts.Pool) == 0 {
		return netpb.Strings(c.opts.PodCIDRs), nil
	}
	node := c.opts.Node()
	if node == nil {
		return nil, fmt.Errorf("the Node is not registered yet: %w", errdefs.ErrUnavailable)
	}
	if c.claim == nil || c.claim.node != node.UID || c.claim.inherited || len(host.GetPodCidrs()) == 0 || c.opts.Clock.Since(c.claimedAt) > claimPeriod {
		claim, err := withCredentials(ctx, c, func(ctx context.Context, client kubernetes.Interface) (*claim, error) {
			return claimBlocks(ctx, client, node, c.opts.Pool, host)
		})
		if isDenied(err) {
			err = fmt.Errorf("%w; grant create and list on leases in %s to the node's ServiceAccount, or set --pod-cidr", err, v1.NamespaceNodeLease)
		}
		if err != nil {
			return nil, err
		}
		c.claim, c.claimedAt = claim, c.opts.Clock.Now()
	}
	return netpb.Strings(c.claim.blocks), nil
}

// withCredentials calls use with the process's own credentials, and with the node's identity if those are denied.
func withCredentials[T any](ctx context.Context, c *Controller, use func(context.Context, kubernetes.Interface) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if c.opts.Account == nil {
		return use(ctx, c.opts.Client)
	}
	result, err := use(ctx, c.opts.Account)
	if isDenied(err) {
		if result, nodeErr := use(ctx, c.opts.Client); !isDenied(nodeErr) {
			return result, nodeErr
		}
	}
	return result, err
}

// watch starts the informers on first use, and waits for their first lists.
func (c *Controller) watch(ctx context.Context) error {
	if c.watcher == nil {
		w, err := withCredentials(ctx, c, func(ctx context.Context, client kubernetes.Interface) (*watcher, error) {
			return newWatcher(ctx, c.opts.Client, client)
		})
		if err != nil {
			return err
		}
		c.watcher = w
		w.start(ctx, &c.running, c.notify)
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	return c.watcher.awaitSync(ctx)
}

func (c *Controller) ensureTunnels(ctx context.Context) {
	if c.tunnels == nil || c.tunnels.Err() != nil {
		c.closeTunnels()
		c.tunnels = OpenTunnels(ctx, c.opts.Host, tunnel.Options{Accept: c.dialer.Serve, Metrics: c.metrics, Clock: c.opts.Clock})
	}
}

func (c *Controller) turnOff() {
	c.closeTunnels()
	c.dnsServers.Store(new([]string))
}

func (c *Controller) domain() string { return cmp.Or(c.opts.ClusterDomain, defaultDomain) }

// rebuild updates the dialer's table from the informers, and returns the host's part of it.
func (c *Controller) rebuild() *netpb.Cluster {
	in := services.Input{
		Node: c.opts.NodeName, Own: append(interfaceAddresses(), c.opts.NodeIP()), Pool: append(slices.Clone(c.opts.Pool), defaultIPv6Pool),
		ClusterDNS: c.opts.ClusterDNS, Domain: c.domain(),
	}
	if node := c.opts.Node(); node != nil {
		in.Zone = node.Labels[v1.LabelTopologyZone]
	}
	c.watcher.fill(&in)
	table := services.Build(in)
	c.dialer.SetTable(table)
	return table.Cluster
}

func interfaceAddresses() (own []netip.Addr) {
	addresses, _ := net.InterfaceAddrs() // the node IP is excluded in any case
	for _, address := range addresses {
		if prefix, err := netip.ParsePrefix(address.String()); err == nil {
			own = append(own, prefix.Addr())
		}
	}
	return own
}

// update applies a change of the watched objects. Most changes concern only the dialer and send nothing.
func (c *Controller) update(ctx context.Context) error {
	cluster := c.rebuild()
	if c.sent.GetCluster() == nil || proto.Equal(cluster, c.sent.GetCluster()) {
		return nil
	}
	return c.send(ctx, &netpb.ConfigureRequest{Cluster: cluster})
}

func (c *Controller) send(ctx context.Context, req *netpb.ConfigureRequest) error {
	c.sent = nil
	resp, err := callHost(ctx, c.opts.Host.Configure, req)
	if err != nil {
		return err
	}
	c.sent = req
	// The host may only narrow the addresses that the node sent, because they end up in the pods' resolv.conf.
	servers := slices.DeleteFunc(slices.Clone(req.GetCluster().GetDnsServers()), func(s string) bool { return !slices.Contains(resp.GetDnsServers(), s) })
	c.dnsServers.Store(&servers)
	found := warnings{}
	for _, w := range resp.GetWarnings()[:min(len(resp.GetWarnings()), maxHostWarnings)] {
		reason := netpb.ReasonClusterNetworkFailed
		if w.GetReason() == netpb.ReasonOverlap {
			reason = netpb.ReasonOverlap
		}
		found.add(reason, "%s", w.GetMessage())
	}
	c.hostWarnings = c.report(c.hostWarnings, found)
	return nil
}

const maxHostWarnings = 16

func callHost[Req, Resp proto.Message](ctx context.Context, rpc func(context.Context, Req, ...grpc.CallOption) (Resp, error), req Req) (Resp, error) {
	ctx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	resp, err := rpc(ctx, req)
	return resp, errgrpc.ToNative(err)
}
