// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/tombolo-dev/tombolo/provider"
)

// trustOptions are the flags that bound what a host reports.
type trustOptions struct {
	hostCIDRs, csiDrivers, topologyKeys []string
}

func (o *trustOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringSliceVar(&o.hostCIDRs, "allowed-host-cidrs", nil, "comma-separated CIDRs that restrict which IP addresses the host may "+
		"report for itself and, if it has its own CNI, for its pods; if unset, the addresses are not restricted to any CIDR")
	fs.StringSliceVar(&o.csiDrivers, "allowed-csi-drivers", nil, "comma-separated CSI drivers, or patterns ending in *, that may register "+
		"and receive volumes; if unset, all drivers may")
	fs.StringSliceVar(&o.topologyKeys, "allowed-topology-keys", nil, "comma-separated topology keys, or patterns ending in *, that a "+
		"CSI driver may add to the Node's labels, in addition to well-known keys and keys in the driver's own domain. Defaults to "+
		"none with --pool, and to all keys otherwise")
}

// validate returns the CIDRs of --allowed-host-cidrs, and the problems of all flags.
func (o *trustOptions) validate() (hostCIDRs []netip.Prefix, problems []error) {
	hostCIDRs, err := parseCIDRs(o.hostCIDRs, func([]netip.Prefix) error { return nil })
	return hostCIDRs, slices.Concat(
		errorIf(err != nil, "--allowed-host-cidrs: %v", err),
		checkPatterns("allowed-csi-drivers", o.csiDrivers, func(name string) []string { return validation.IsDNS1123Subdomain(strings.ToLower(name)) }),
		checkPatterns("allowed-topology-keys", o.topologyKeys, content.IsLabelKey),
	)
}

// csiPolicy restricts topology keys in a pool by default, because anyone with a token can add a host to it.
func (o *trustOptions) csiPolicy(pool bool) provider.CSIPolicy {
	keys := nonBlank(o.topologyKeys)
	return provider.CSIPolicy{Drivers: nonBlank(o.csiDrivers), RestrictTopology: pool || len(keys) > 0, TopologyKeys: keys}
}

func checkPatterns(flag string, patterns []string, check func(name string) []string) (problems []error) {
	for _, pattern := range nonBlank(patterns) {
		name, wildcard := strings.CutSuffix(pattern, "*")
		if wildcard {
			name += "a"
		}
		problems = append(problems, errorIf(len(check(name)) > 0, "--%s %q: must be a valid name, or the start of one followed by *", flag, pattern)...)
	}
	return problems
}
