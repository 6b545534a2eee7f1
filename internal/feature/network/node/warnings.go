// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"log/slog"
	"maps"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

const maxHostWarnings = 16

// warnings is a set of Node events.
type warnings map[warning]bool

type warning struct{ reason, message string }

// add inserts a warning. It sanitizes the message, because parts of it come from the untrusted host.
func (w warnings) add(reason, format string, args ...any) {
	w[warning{reason, safetext.Excerpt(fmt.Sprintf(format, args...))}] = true
}

func (w warnings) has(reason string) bool {
	for each := range w {
		if each.reason == reason {
			return true
		}
	}
	return false
}

// warningReporter logs each warning and records it on the Node, once for as long as it applies.
type warningReporter struct {
	event       func(kind, reason, message string)
	logger      *slog.Logger
	siteMetrics siteMetrics

	// These hold the warnings that have been reported and still apply.
	problems, hostWarnings, siteWarnings, limits, nameservers warnings
}

// report logs and records the warnings that are not in previous, and returns current.
func (r *warningReporter) report(previous, current warnings) warnings {
	for w := range current {
		if !previous[w] {
			r.logger.Warn("Found a problem with the pod network", "reason", w.reason, "message", w.message)
			r.event(v1.EventTypeWarning, w.reason, w.message)
		}
	}
	return current
}

// reportProblems reports the warnings of a reconciliation.
func (r *warningReporter) reportProblems(found warnings) { r.problems = r.report(r.problems, found) }

// reportHostWarnings records the host's warnings as Node events. It replaces an unknown event reason, because alerts match on reasons.
func (r *warningReporter) reportHostWarnings(all []*networkpb.Warning) {
	found, blocked := warnings{}, 0.0
	for _, w := range all[:min(len(all), maxHostWarnings)] {
		reason := w.GetReason()
		if reason == networkpb.ReasonDirectPathBlocked {
			blocked = 1
		} else if reason != networkpb.ReasonOverlap {
			reason = networkpb.ReasonClusterNetworkFailed
		}
		found.add(reason, "%s", w.GetMessage())
	}
	r.siteMetrics.blocked.Set(blocked)
	r.hostWarnings = r.report(r.hostWarnings, found)
}

// reportLimits reports the namespaces whose Services or NetworkPolicies exceed their limits.
func (r *warningReporter) reportLimits(services []types.NamespacedName, policies []string) {
	found := warnings{}
	for _, service := range services[:min(len(services), maxHostWarnings)] {
		found.add(networkpb.ReasonClusterNetworkFailed, "Namespace %s exceeds the limits on Services and endpoints, so pods on this host cannot reach "+
			"some of them, such as %s: reduce them, or move some to another namespace", service.Namespace, service.Name)
	}
	for _, namespace := range policies[:min(len(policies), maxHostWarnings)] {
		found.add(networkpb.ReasonNetworkPolicyFailed, "Namespace %s exceeds the limits on NetworkPolicy rules, so the host denies some of the traffic "+
			"that they allow: reduce their peers and ports", namespace)
	}
	r.limits = r.report(r.limits, found)
}

// reportSite records an event if the Node has a site label, but problem keeps its host from direct traffic with that site's other hosts.
// It returns whether that has changed.
func (r *warningReporter) reportSite(node *v1.Node, problem string) bool {
	found := warnings{}
	if name := node.Labels[nodelabel.Site]; name != "" && problem != "" {
		found.add(networkpb.ReasonSiteNotJoined, "The host has no direct traffic with the other hosts of site %s: %s", name, problem)
	}
	changed := !maps.Equal(r.siteWarnings, found)
	r.siteWarnings = r.report(r.siteWarnings, found)
	return changed
}
