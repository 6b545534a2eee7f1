// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package warn

import (
	"log/slog"
	"maps"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
)

const maxHostWarnings = 16

// Reporter logs each warning and records it on the Node, once for as long as it applies.
type Reporter struct {
	event       func(kind, reason, message string)
	logger      *slog.Logger
	siteMetrics siteMetrics

	// These hold the warnings that have been reported and still apply.
	problems, hostWarnings, siteWarnings, limits, nameservers Set
}

// NewReporter returns a Reporter that records Node events with event. registerer may be nil.
func NewReporter(event func(kind, reason, message string), logger *slog.Logger, registerer prometheus.Registerer) *Reporter {
	return &Reporter{event: event, logger: logger, siteMetrics: newSiteMetrics(registerer)}
}

// report logs and records the warnings that are not in previous, and returns current.
func (r *Reporter) report(previous, current Set) Set {
	for w := range current {
		if !previous[w] {
			r.logger.Warn("Found a problem with the pod network", "reason", w.reason, "message", w.message)
			r.event(v1.EventTypeWarning, w.reason, w.message)
		}
	}
	return current
}

// ReportProblems reports the warnings of a reconciliation.
func (r *Reporter) ReportProblems(found Set) { r.problems = r.report(r.problems, found) }

// HasProblem reports whether the last reconciliation has found a warning with this reason.
func (r *Reporter) HasProblem(reason string) bool { return r.problems.has(reason) }

// ReportResponse records the host's warnings as Node events. It replaces an unknown event reason, because alerts match on reasons.
func (r *Reporter) ReportResponse(req *networkpb.ConfigureRequest, resp *networkpb.ConfigureResponse) {
	r.siteMetrics.peers.Set(float64(len(req.GetCluster().GetSitePeers())))
	all := resp.GetWarnings()
	found, blocked := Set{}, 0.0
	for _, w := range all[:min(len(all), maxHostWarnings)] {
		reason := w.GetReason()
		if reason == networkpb.ReasonDirectPathBlocked {
			blocked = 1
		} else if reason != networkpb.ReasonOverlap {
			reason = networkpb.ReasonClusterNetworkFailed
		}
		found.Add(reason, "%s", w.GetMessage())
	}
	r.siteMetrics.blocked.Set(blocked)
	r.hostWarnings = r.report(r.hostWarnings, found)
}

// ReportLimits reports the namespaces whose Services or NetworkPolicies exceed their limits.
func (r *Reporter) ReportLimits(services []types.NamespacedName, policies []string) {
	found := Set{}
	for _, service := range services[:min(len(services), maxHostWarnings)] {
		found.Add(networkpb.ReasonClusterNetworkFailed, "Namespace %s exceeds the limits on Services and endpoints, so pods on this host cannot reach "+
			"some of them, such as %s: reduce them, or move some to another namespace", service.Namespace, service.Name)
	}
	for _, namespace := range policies[:min(len(policies), maxHostWarnings)] {
		found.Add(networkpb.ReasonNetworkPolicyFailed, "Namespace %s exceeds the limits on NetworkPolicy rules, so the host denies some of the traffic "+
			"that they allow: reduce their peers and ports", namespace)
	}
	r.limits = r.report(r.limits, found)
}

// ReportSiteNetwork records an event if the Node has a site label, but problem keeps its host from direct traffic with that site's other
// hosts. It returns whether that has changed.
func (r *Reporter) ReportSiteNetwork(node *v1.Node, problem string) bool {
	found := Set{}
	if name := node.Labels[nodelabel.Site]; name != "" && problem != "" {
		found.Add(networkpb.ReasonSiteNotJoined, "The host has no direct traffic with the other hosts of site %s: %s", name, problem)
	}
	changed := !maps.Equal(r.siteWarnings, found)
	r.siteWarnings = r.report(r.siteWarnings, found)
	return changed
}

// Messages returns the sorted messages of the current warnings that have one of the reasons.
func (r *Reporter) Messages(reasons ...string) (messages []string) {
	for _, set := range []Set{r.problems, r.hostWarnings, r.limits, r.siteWarnings, r.nameservers} {
		for w := range set {
			if slices.Contains(reasons, w.reason) {
				messages = append(messages, w.message)
			}
		}
	}
	slices.Sort(messages)
	return messages
}
