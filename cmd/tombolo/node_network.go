// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/network/cni"
	"github.com/tombolo-dev/tombolo/internal/network/nodenet"
	"github.com/tombolo-dev/tombolo/provider"
)

// networkOptions are the network flags of "tombolo node".
type networkOptions struct {
	mode           string
	pool, podCIDRs []string
}

func (o *networkOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.mode, "cluster-network", string(nodenet.Auto), "carry the pods' traffic to Services, cluster DNS and the API server over the link: auto (on with the built-in pod network, off with the host's own CNI), on or off")
	fs.StringSliceVar(&o.pool, "pod-network-pool", []string{nodenet.DefaultPool.String()}, `CIDRs, at most one per IP family, from which the node claims a /24 and a /64 for the built-in pod network of a host without a CNI configuration; "" to never install it`)
	fs.StringSliceVar(&o.podCIDRs, "pod-cidr", nil, "CIDRs of the built-in pod network, at most one per IP family, instead of a block from --pod-network-pool; they must be unique in the cluster")
}

func (o *networkOptions) validate() (network provider.Network, problems []error) {
	mode, err := nodenet.ParseMode(o.mode)
	if err != nil {
		problems = append(problems, fmt.Errorf("--cluster-network %q: %w", o.mode, err))
	}
	network.Mode = string(mode)
	if network.Pool, err = parseCIDRs(o.pool, nodenet.ValidatePool); err != nil {
		problems = append(problems, fmt.Errorf("--pod-network-pool: %w", err))
	}
	if network.PodCIDRs, err = parseCIDRs(o.podCIDRs, cni.ValidatePodCIDRs); err != nil {
		problems = append(problems, fmt.Errorf("--pod-cidr: %w", err))
	}
	return network, problems
}

// parseCIDRs parses and validates a list, which may be empty.
func parseCIDRs(texts []string, validate func([]netip.Prefix) error) (cidrs []netip.Prefix, err error) {
	for _, text := range texts {
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		cidr, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("%q must be a CIDR, e.g. %s", text, nodenet.DefaultPool)
		}
		cidrs = append(cidrs, cidr)
	}
	if len(cidrs) == 0 {
		return nil, nil
	}
	return cidrs, validate(cidrs)
}
