// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package netpolicy

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	dnsPort = 53
	// namedPolicies is the number of policies that a message names.
	namedPolicies = 5
)

// Denial names the policies for which Allows is false, and otherwise returns nothing. e may be nil.
func (e *Evaluator) Denial(protocol networkpb.Protocol, source netip.Addr, destination netip.AddrPort) diagnostics.Findings {
	if e == nil || e.Allows(protocol, source, destination) {
		return nil
	}
	port := fmt.Sprintf("%s port %d", strings.ToUpper(protocol.Network()), destination.Port())
	direction, policies, pod, missing := "egress", e.egress, e.pods.At(source), port+" of "+destination.Addr().String()
	if e.allows(e.egress, source, destination.Addr(), protocol, destination) {
		direction, policies, pod, missing = "ingress", e.ingress, e.pods.At(destination.Addr()), port+" from "+source.String()
	} else if destination.Port() == dnsPort {
		missing = "DNS, which is UDP and TCP port 53 of the nameserver's pods"
	}
	var names []string
	for _, p := range policies[pod.Namespace()] {
		if len(names) < namedPolicies && (p.selects(pod) || pod.HasTooManyLabels()) {
			names = append(names, p.name)
		}
	}
	message := fmt.Sprintf("the %s rules of NetworkPolicy %s in namespace %s do not allow %s from %s to %s",
		direction, strings.Join(names, ", "), pod.Namespace(), strings.ToUpper(protocol.Network()), source, destination)
	remedy := fmt.Sprintf("add an %s rule for %s, or correct the selectors and ports: kubectl -n %s describe networkpolicy %s",
		direction, missing, pod.Namespace(), strings.Join(names, " "))
	return diagnostics.CheckPolicy.Fail(message, remedy)
}
