// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// The resolv.conf limits that the kubelet and API validation enforce.
const (
	maxNameservers  = 3
	maxSearches     = 32
	maxSearchLength = 2048
)

// DNSInput is the input to DNSConfig.
type DNSInput struct {
	Pod *v1.Pod
	// ClusterDNS holds the IPs of the cluster DNS service. ClusterDomain is the cluster's DNS domain, such as cluster.local.
	ClusterDNS    []string
	ClusterDomain string
	// ResolvConf is the content of the host's resolv.conf.
	ResolvConf string
	// NoResolvConf is the kubelet's --resolv-conf="": pods that use the host's DNS get the loopback address of each IP family in
	// HostIPs, which keeps the runtime from copying the host's file.
	NoResolvConf bool
	HostIPs      []string
}

// Problem describes a fallback or truncation applied so that a pod can run. The caller records it as a Warning event on the pod.
type Problem struct {
	Reason  string
	Message string
	// OfNode, if not empty, is the message of an additional Warning event on the node.
	OfNode string
}

// DNSConfig returns the pod's DNS config according to its dnsPolicy, truncated to the resolv.conf limits, and any warnings.
// If the config has no servers or search domains, the runtime copies the host's resolv.conf.
func DNSConfig(in DNSInput) (*runtimeapi.DNSConfig, []Problem) {
	cfg, problems := baseDNS(in)
	if extra := in.Pod.Spec.DNSConfig; extra != nil {
		cfg.Servers = unique(append(cfg.Servers, extra.Nameservers...))
		cfg.Searches = unique(append(cfg.Searches, extra.Searches...))
		for _, o := range extra.Options {
			option := o.Name
			if o.Value != nil && *o.Value != "" {
				option += ":" + *o.Value
			}
			cfg.Options = mergeOption(cfg.Options, option)
		}
	}
	if len(cfg.Servers) > maxNameservers {
		cfg.Servers = cfg.Servers[:maxNameservers]
		problems = append(problems, Problem{Reason: "DNSConfigForming", Message: "Nameserver limits were exceeded, some nameservers " +
			"have been omitted, the applied nameserver line is: " + strings.Join(cfg.Servers, " ")})
	}
	if kept := limitSearches(cfg.Searches); len(kept) < len(cfg.Searches) {
		cfg.Searches = kept
		problems = append(problems, Problem{Reason: "DNSConfigForming", Message: "Search Line limits were exceeded, some search paths " +
			"have been omitted, the applied search line is: " + strings.Join(kept, " ")})
	}
	return cfg, problems
}

// baseDNS returns the config that dnsPolicy alone yields, before dnsConfig is merged in.
func baseDNS(in DNSInput) (*runtimeapi.DNSConfig, []Problem) {
	pod, host := in.Pod, parseResolvConf(in.ResolvConf)
	if !pod.Spec.HostNetwork {
		host.Servers = slices.DeleteFunc(host.Servers, hasZone)
	}
	searches := host.GetSearches()
	if in.NoResolvConf {
		host, searches = loopbackDNS(in.HostIPs), nil
	}
	cluster := pod.Spec.DNSPolicy == v1.DNSClusterFirstWithHostNet ||
		(pod.Spec.DNSPolicy != v1.DNSDefault && pod.Spec.DNSPolicy != v1.DNSNone && !pod.Spec.HostNetwork)
	switch {
	case pod.Spec.DNSPolicy == v1.DNSNone:
		return &runtimeapi.DNSConfig{}, nil
	case !cluster:
		return host, nil
	case len(in.ClusterDNS) == 0:
		missing := fmt.Sprintf("kubelet does not have ClusterDNS IP configured and cannot create Pod using %q policy. Falling back to %q policy.",
			v1.DNSClusterFirst, v1.DNSDefault)
		return host, []Problem{{Reason: "MissingClusterDNS", OfNode: missing,
			Message: fmt.Sprintf("pod: %q. %s", fmt.Sprintf("%s_%s(%s)", pod.Name, pod.Namespace, pod.UID), missing)}}
	}
	if d := in.ClusterDomain; d != "" {
		searches = unique(append([]string{pod.Namespace + ".svc." + d, "svc." + d, d}, searches...))
	}
	return &runtimeapi.DNSConfig{Servers: slices.Clone(in.ClusterDNS), Searches: searches, Options: []string{"ndots:5"}}, nil
}

// hasZone reports whether a nameserver, such as fe80::1%3, names an interface, which exists only in the host's network namespace.
func hasZone(server string) bool { return strings.Contains(server, "%") }

// loopbackDNS returns the config that effectively disables lookups, as the kubelet builds it.
func loopbackDNS(hostIPs []string) *runtimeapi.DNSConfig {
	cfg := &runtimeapi.DNSConfig{Searches: []string{"."}}
	for _, ip := range hostIPs {
		if strings.Contains(ip, ":") {
			cfg.Servers = append(cfg.Servers, "::1")
		} else {
			cfg.Servers = append(cfg.Servers, "127.0.0.1")
		}
	}
	if len(cfg.Servers) == 0 {
		cfg.Servers = []string{"127.0.0.1"}
	}
	return cfg
}

// clusterSearchDomains is the number of cluster search domains that precede the host's in a pod's resolv.conf.
const clusterSearchDomains = 3

// ResolvConfProblem returns the kubelet's warning if a resolv.conf's search line exceeds the limits for pods, and "" otherwise.
func ResolvConfProblem(path, content, clusterDomain string) string {
	searches, limit := parseResolvConf(content).GetSearches(), maxSearches
	if clusterDomain != "" {
		limit -= clusterSearchDomains
	}
	switch {
	case len(searches) > limit:
		return fmt.Sprintf("Resolv.conf file '%s' contains search line consisting of more than %d domains!", path, limit)
	case slices.ContainsFunc(searches, func(s string) bool { return len(s) > validation.DNS1123SubdomainMaxLength }):
		return fmt.Sprintf("Resolv.conf file %q contains a search path which length is more than allowed %d chars!", path, validation.DNS1123SubdomainMaxLength)
	case len(strings.Join(searches, " ")) > maxSearchLength:
		return fmt.Sprintf("Resolv.conf file '%s' contains search line which length is more than allowed %d chars!", path, maxSearchLength)
	default:
		return ""
	}
}

// OnlyLoopback reports whether a resolv.conf has nameservers and all are loopback addresses, which only hostNetwork pods reach.
func OnlyLoopback(content string) bool {
	servers := parseResolvConf(content).GetServers()
	return len(servers) > 0 && !slices.ContainsFunc(servers, func(s string) bool {
		ip, err := netip.ParseAddr(s)
		return err != nil || !ip.Unmap().IsLoopback()
	})
}

// parseResolvConf parses nameserver, search and options lines. Like a resolver, it ignores everything else.
func parseResolvConf(content string) *runtimeapi.DNSConfig {
	cfg := &runtimeapi.DNSConfig{}
	for line := range strings.Lines(content) {
		fields := strings.Fields(line)
		if len(fields) == 0 {
			continue
		}
		switch fields[0] {
		case "nameserver":
			if len(fields) > 1 {
				cfg.Servers = append(cfg.Servers, fields[1])
			}
		case "search":
			cfg.Searches = nil
			for _, s := range fields[1:] {
				if s = strings.TrimSuffix(s, "."); s != "" {
					cfg.Searches = append(cfg.Searches, s)
				}
			}
		case "options":
			for _, o := range fields[1:] {
				cfg.Options = mergeOption(cfg.Options, o)
			}
		}
	}
	return cfg
}

// mergeOption adds a resolver option ("name" or "name:value"), replacing any option of the same name.
func mergeOption(options []string, option string) []string {
	name, _, _ := strings.Cut(option, ":")
	for i, o := range options {
		if have, _, _ := strings.Cut(o, ":"); have == name {
			options[i] = option
			return options
		}
	}
	return append(options, option)
}

// limitSearches drops search domains that exceed the limits on count, domain length (glibc aborts on those) or line length.
func limitSearches(searches []string) []string {
	var kept []string
	length := -1 // the first domain has no leading space
	for _, s := range searches[:min(len(searches), maxSearches)] {
		if len(s) > validation.DNS1123SubdomainMaxLength {
			continue
		}
		if length += 1 + len(s); length > maxSearchLength {
			break
		}
		kept = append(kept, s)
	}
	return kept
}

func unique(list []string) []string {
	var out []string
	for _, s := range list {
		if !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}
