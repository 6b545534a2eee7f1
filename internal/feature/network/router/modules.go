// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/google/nftables/xt"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Feature is a set of the parts of the network that need kernel modules.
type Feature uint8

// The features. A host's cluster network needs PodNetwork as well.
const (
	PodNetwork Feature = 1 << iota
	ClusterNetwork
	gatewayNetwork
	SiteNetwork
	allFeatures = PodNetwork | ClusterNetwork | gatewayNetwork
)

// module is a part of the kernel that distributions omit.
type module struct {
	// name is the argument of modprobe, or "" for an option that cannot be a module.
	name, config string
	neededBy     Feature
	// try uses the module in an empty network namespace, which makes the kernel load it.
	try func(*nftables.Conn) error
	// found is set once try has succeeded. A missing module is tried again, because the owner may install it.
	found atomic.Bool
}

var (
	nftablesModule = &module{name: "nf_tables", config: "CONFIG_NF_TABLES", try: tryNftables}
	// fibModule is optional, except in a site.
	fibModule = &module{name: "nft_fib_inet", config: "CONFIG_NFT_FIB_INET", neededBy: SiteNetwork, try: tryRule(destinationIsLocal())}

	modules = []*module{
		{name: "veth", config: "CONFIG_VETH", neededBy: PodNetwork | gatewayNetwork, try: tryVeth},
		{config: "CONFIG_NF_TABLES_INET", neededBy: allFeatures, try: tryRule(nil)},
		{name: "nft_ct", config: "CONFIG_NFT_CT", neededBy: allFeatures, try: tryRule(isEstablished())},
		{name: "nft_chain_nat", config: "CONFIG_NFT_NAT", neededBy: PodNetwork | gatewayNetwork, try: tryNATChain},
		{name: "nft_nat", config: "CONFIG_NFT_NAT", neededBy: PodNetwork | gatewayNetwork, try: tryRule(snatTo(netip.IPv4Unspecified()))},
		{name: "nft_masq", config: "CONFIG_NFT_MASQ", neededBy: PodNetwork, try: tryRule(masquerade())},
		{
			config:   "CONFIG_NF_CONNTRACK_MARK",
			neededBy: ClusterNetwork | gatewayNetwork,
			try:      tryRule(term{&expr.Ct{Register: 1, Key: expr.CtKeyMARK}}),
		},
		{config: "CONFIG_IP_MULTIPLE_TABLES", neededBy: ClusterNetwork | gatewayNetwork, try: tryPolicyRouting},
		{name: "nft_tproxy", config: "CONFIG_NFT_TPROXY", neededBy: ClusterNetwork | gatewayNetwork, try: tryRule(term{
			&expr.Immediate{Register: 1, Data: bigEndian(ProxyPort)}, &expr.TProxy{Family: unix.NFPROTO_UNSPEC, RegPort: 1},
		})},
		{
			name:     "nft_reject_inet",
			config:   "CONFIG_NFT_REJECT_INET",
			neededBy: ClusterNetwork | gatewayNetwork,
			try:      tryRule(reject(unix.NFT_REJECT_ICMPX_ADMIN_PROHIBITED)),
		},
		{name: "nft_queue", config: "CONFIG_NFT_QUEUE", neededBy: ClusterNetwork | gatewayNetwork, try: tryQueue},
		{name: "vxlan", config: "CONFIG_VXLAN", neededBy: SiteNetwork, try: tryVXLAN},
		fibModule,
	}
)

// tryNftables must precede all transactions: without nf_tables, the library waits forever for their acknowledgments.
func tryNftables(conn *nftables.Conn) error {
	_, err := conn.ListTables()
	if errors.Is(err, unix.EINVAL) { // nfnetlink's response for an unknown subsystem
		return unix.EOPNOTSUPP
	}
	return err
}

func tryRule(rule term) func(*nftables.Conn) error {
	return func(conn *nftables.Conn) error {
		c := chain{conn, conn.AddChain(&nftables.Chain{Table: conn.AddTable(inetTable("probe")), Name: "rules"})}
		c.add(rule, verdict(expr.VerdictAccept))
		return conn.Flush()
	}
}

func tryNATChain(conn *nftables.Conn) error {
	addChain(conn, conn.AddTable(inetTable("probe")), "nat", nftables.ChainTypeNAT, nftables.ChainHookPostrouting, prioritySNAT)
	return conn.Flush()
}

// tryQueue also accepts xt_NFQUEUE.
func tryQueue(conn *nftables.Conn) error {
	if tryRule(term{&expr.Queue{}})(conn) == nil {
		return nil
	}
	info := xt.Unknown(make([]byte, 8)) // struct xt_NFQ_info, padded
	return tryRule(term{&expr.Target{Name: "NFQUEUE", Info: &info}})(conn)
}

func tryVeth(*nftables.Conn) error {
	veth := &netlink.Veth{LinkAttrs: netlink.NewLinkAttrs(), PeerName: "peer", PeerTxQLen: -1}
	veth.Name = "probe"
	return netlink.LinkAdd(veth)
}

func tryVXLAN(*nftables.Conn) error {
	return netlink.LinkAdd(&netlink.Vxlan{LinkAttrs: netlink.LinkAttrs{Name: siteLink, TxQLen: -1}, VxlanId: siteVNI})
}

func tryPolicyRouting(*nftables.Conn) error {
	rule := netlink.NewRule()
	rule.Family, rule.Table = unix.AF_INET, bridgeTable
	return netlink.RuleAdd(rule)
}

// isUnsupported reports whether err is how the kernel rejects a request for something that it was built without.
func isUnsupported(err error) bool {
	return slices.ContainsFunc([]error{unix.ENOENT, unix.EOPNOTSUPP, unix.EAFNOSUPPORT, unix.EPROTONOSUPPORT}, func(e error) bool { return errors.Is(err, e) })
}

// findMissing returns those of candidates that the kernel lacks. It returns none if the process lacks the privileges to find out.
func findMissing(candidates []*module) (missing []*module) {
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(m *module) bool { return m.found.Load() })
	if len(candidates) == 0 {
		return nil
	}
	namespace, err := NewNamespace()
	if err != nil {
		return nil
	}
	defer namespace.Close()
	err = namespace.Do(func() error {
		conn, err := nftables.New(nftables.AsLasting())
		if err != nil {
			return err
		}
		defer conn.CloseLasting() //nolint:errcheck // the namespace is discarded
		if err := nftablesModule.try(conn); err != nil {
			return err
		}
		for _, m := range candidates {
			if err := m.try(conn); isUnsupported(err) {
				missing = append(missing, m)
			} else {
				m.found.Store(true)
			}
		}
		return nil
	})
	if isUnsupported(err) {
		return []*module{nftablesModule}
	}
	return missing
}

func (m *module) available() bool { return len(findMissing([]*module{m})) == 0 }

// CheckKernel returns an error that names each module that features need and the kernel lacks, with the remedy. The kernel loads the
// modules that it has.
func CheckKernel(features Feature) error {
	missing := findMissing(slices.DeleteFunc(slices.Clone(modules), func(m *module) bool { return m.neededBy&features == 0 }))
	if len(missing) == 0 {
		return nil
	}
	var described, names []string
	for _, m := range missing {
		if m.name == "" {
			described = append(described, m.config)
		} else {
			described, names = append(described, m.name+" ("+m.config+")"), append(names, m.name)
		}
	}
	remedy := "boot a kernel that is built with these options"
	if len(names) == len(missing) {
		remedy = fmt.Sprintf("install the running kernel's extra modules (Ubuntu: linux-modules-extra-$(uname -r); RHEL: kernel-modules-extra) "+
			"and run 'modprobe -a %s', or %s", strings.Join(names, " "), remedy)
	}
	return fmt.Errorf("the kernel lacks %s: %s", strings.Join(described, ", "), remedy)
}

// explainMissingModules adds the missing modules and the remedy to an error that they may have caused.
func explainMissingModules(err error) error {
	if !isUnsupported(err) {
		return err
	}
	missing := CheckKernel(allFeatures)
	if missing == nil {
		return err
	}
	// A transaction repeats the error for each of its messages.
	var errno unix.Errno
	errors.As(err, &errno)
	operation, _, _ := strings.Cut(err.Error(), ":")
	return fmt.Errorf("%s: %w: %w", operation, errno, missing)
}
