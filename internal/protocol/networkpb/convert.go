// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"fmt"

	"github.com/containerd/errdefs"
)

// The reasons of the Node events about the network.
const (
	ReasonOverlap              = "NetworkOverlap"
	ReasonPodNetworkFailed     = "PodNetworkFailed"
	ReasonClusterNetworkFailed = "ClusterNetworkFailed"
	ReasonForwardingBlocked    = "ForwardingBlocked"
	ReasonNoClusterDNS         = "ClusterDNSNotFound"
	ReasonNetworkPolicyFailed  = "NetworkPolicyFailed"
	ReasonSiteNotJoined        = "SiteNotJoined"
	ReasonDirectPathBlocked    = "DirectPathBlocked"
	ReasonSourceIPNotPreserved = "SourceIPNotPreserved"
)

// Strings converts addresses or CIDRs to their text form.
func Strings[T fmt.Stringer](values []T) []string {
	var texts []string
	for _, value := range values {
		texts = append(texts, value.String())
	}
	return texts
}

// Network returns the protocol's name in package net.
func (p Protocol) Network() string {
	switch p {
	case Protocol_PROTOCOL_UDP:
		return "udp"
	case Protocol_PROTOCOL_ICMP:
		return "icmp" // a dial fails with this name
	default:
		return "tcp"
	}
}

// Tunnel returns the protocol of the tunnel that carries this protocol's flows.
func (p Protocol) Tunnel() Protocol {
	if p == Protocol_PROTOCOL_ICMP {
		return Protocol_PROTOCOL_UDP
	}
	return p
}

// Parse converts the text form of addresses or CIDRs. The error is InvalidArgument.
func Parse[T any](texts []string, parse func(string) (T, error)) ([]T, error) {
	var values []T
	for _, text := range texts {
		value, err := parse(text)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", err, errdefs.ErrInvalidArgument)
		}
		values = append(values, value)
	}
	return values, nil
}
