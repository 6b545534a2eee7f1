// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// partIsOff has the reasons of the warnings about a part of the network that does not work.
var partIsOff = []string{
	networkpb.ReasonPodNetworkFailed, networkpb.ReasonClusterNetworkFailed, networkpb.ReasonNetworkPolicyFailed,
	networkpb.ReasonForwardingBlocked, networkpb.ReasonNoClusterDNS, networkpb.ReasonSiteNotJoined,
	ReasonDomainMismatch, ReasonNameserverUnreachable,
}

// publishReport stores the network's state for kubectl tombolo status. It does nothing before the first complete reconciliation.
func (c *Controller) publishReport() {
	if c.status.offReason == nil {
		return
	}
	report := &diagnostics.Network{
		OwnCNI:             c.network.externalCNI,
		Off:                *c.status.offReason,
		Failed:             *c.status.offReason != "" && c.warnings.problems.has(networkpb.ReasonClusterNetworkFailed),
		Disabled:           c.opts.Mode == Off,
		Warnings:           c.warnings.messages(partIsOff...),
		NoInbound:          c.podWarner.unreachableRemedy(c.network),
		NetworkPolicy:      c.policies.enforced,
		PodToPod:           c.opts.PodToPod,
		HostNetworkRoutes:  c.opts.HostRoutes,
		HostNetworkInbound: c.opts.HostInbound,
		PolicyProblems:     c.warnings.messages(networkpb.ReasonNetworkPolicyFailed),
		DNSProblems:        c.warnings.messages(ReasonDomainMismatch, ReasonNameserverUnreachable),
		TrafficProblems:    c.warnings.messages(networkpb.ReasonClusterNetworkFailed, networkpb.ReasonPodNetworkFailed, networkpb.ReasonOverlap),
	}
	if c.opts.Gateway.Name != "" {
		report.Gateway = c.opts.Gateway.String()
	}
	c.status.report.Store(report)
}

// messages returns the sorted messages of the current warnings that have one of the reasons.
func (r *warningReporter) messages(reasons ...string) (messages []string) {
	for _, set := range []warnings{r.problems, r.hostWarnings, r.limits, r.siteWarnings, r.nameservers} {
		for w := range set {
			if slices.Contains(reasons, w.reason) {
				messages = append(messages, w.message)
			}
		}
	}
	slices.Sort(messages)
	return messages
}
