// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

const (
	// ReasonUnreachable is the reason of the event on a pod that a Service selects but the cluster cannot connect to.
	ReasonUnreachable = "UnreachableFromCluster"
	// ReasonNoHostRoutes is the reason of the event on a hostNetwork pod that asks for the cluster DNS but cannot reach the cluster.
	ReasonNoHostRoutes = "ClusterUnreachable"

	hostInboundRemedy = "the host needs the built-in pod network, a current tombolo host, and allow.network.inbound and " +
		"allow.network.hostInbound if it has a policy"
)

var eventPrefixes = map[string]string{ReasonUnreachable: "unreachable-", ReasonNoHostRoutes: "no-host-routes-"}

// unreachableRemedy returns what the cluster lacks to reach this node's pods, or "".
func (c *Controller) unreachableRemedy() string {
	switch {
	case !c.hostAccepts:
		return "the host accepts no inbound connections: set allow.network.inbound in its policy, or upgrade tombolo host"
	case c.opts.Gateway.Name == "":
		return "the node has no gateway: set gateway.enabled in the Helm chart, or expose the Service through the node"
	case slices.ContainsFunc(c.ownCIDRs, func(cidr netip.Prefix) bool { return !networkpb.Contains(WholePool(c.opts.Pool), cidr.Addr()) }):
		return "the gateway routes only --pod-network-pool: choose a --pod-cidr inside it"
	default:
		return ""
	}
}

// podWarning identifies an event on a pod.
type podWarning struct {
	pod    v1.ObjectReference
	reason string
}

// podWarnings returns the message of each event that applies.
func (c *Controller) podWarnings(table *services.Table) map[podWarning]string {
	const selected = "Service %s selects this pod, but clients on ordinary nodes cannot connect to it"
	found := map[podWarning]string{}
	if remedy := c.unreachableRemedy(); remedy != "" {
		for pod, service := range table.Backing {
			found[podWarning{pod, ReasonUnreachable}] = fmt.Sprintf(selected+", because %s", service, remedy)
		}
	}
	remedy := "set --host-network-inbound (chart: cluster.hostNetworkInbound)"
	if c.opts.HostInbound {
		remedy = hostInboundRemedy
	}
	for pod, service := range table.HostBacking {
		found[podWarning{pod, ReasonUnreachable}] = fmt.Sprintf(selected+" unless they have a route to the host, because it has hostNetwork: %s", service, remedy)
	}
	for _, pod := range c.opts.Pods() {
		if !c.opts.HostRoutes && pod.Spec.HostNetwork && pod.Spec.DNSPolicy == v1.DNSClusterFirstWithHostNet {
			ref := v1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}
			found[podWarning{ref, ReasonNoHostRoutes}] = "This pod has hostNetwork, so it reaches neither the cluster DNS nor Services: " +
				"set --host-network-routes (chart: cluster.hostNetworkRoutes), and recreate the pod"
		}
	}
	return found
}

// warnPods records each event once.
func (c *Controller) warnPods(ctx context.Context, table *services.Table) {
	found := c.podWarnings(table)
	fresh := maps.Clone(found)
	maps.DeleteFunc(fresh, func(w podWarning, _ string) bool { return c.warned[w] != "" })
	if c.warned = found; len(fresh) == 0 {
		return
	}
	c.running.Go(func() {
		for w, message := range fresh {
			c.createEvent(ctx, w.pod, w.reason, message)
		}
	})
}

// createEvent names the event after the pod's UID, so that a restart of this process does not repeat it as a recorder would.
func (c *Controller) createEvent(ctx context.Context, pod v1.ObjectReference, reason, message string) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	now := metav1.NewTime(c.opts.Clock.Now())
	_, err := c.opts.Client.CoreV1().Events(pod.Namespace).Create(ctx, &v1.Event{
		ObjectMeta: metav1.ObjectMeta{Name: eventPrefixes[reason] + string(pod.UID)}, InvolvedObject: pod,
		Type: v1.EventTypeWarning, Reason: reason, Message: message, FirstTimestamp: now, LastTimestamp: now, Count: 1,
		Source: v1.EventSource{Component: "kubelet", Host: c.opts.NodeName},
	}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		c.opts.Logger.Warn("Failed to record an event", "pod", pod.Namespace+"/"+pod.Name, "message", message, "error", err)
	}
}
