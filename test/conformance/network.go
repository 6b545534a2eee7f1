// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// exceptions maps the network tests that cannot pass with Tombolo to the cause.
var exceptions = map[string]string{
	"[sig-network] HostPort validates that there is no conflict between pods with same hostPort but different hostIP and protocol [LinuxOnly] [Conformance]": "The test uses the Node's InternalIP as an address of the host, but it is the address of the node process.",
}

// networkSelection selects the Conformance tests of sig-network, admission webhooks, CRD conversion, the aggregator and service accounts,
// and the NetworkPolicy tests that need no SCTP.
func networkSelection(focus string) selection {
	s := selection{
		labels: "Conformance || (Feature:NetworkPolicy && !Feature:SCTPConnectivity)",
		files:  `e2e/((common/)?network/|apimachinery/(webhook|crd_conversion_webhook|aggregator)\.go|auth/service_accounts\.go)`,
		pair:   true,
	}
	if focus != "" {
		s.focus = []string{focus}
	}
	return s
}

// runNetwork runs the selection with Tombolo, and then the failed tests with kubelets.
func (r *runner) runNetwork(ctx context.Context, s selection) error {
	tombolo, err := r.repeat(ctx, nodes.TomboloTLS, s)
	if err != nil {
		return err
	}
	var kubelet Results
	// The kubelets' CNI plugin does not implement NetworkPolicy, and the run without -site already repeats the known exceptions.
	skipped := func(name string) bool { return isNetpol(name) || r.site && exceptions[name] != "" }
	if retry := slices.DeleteFunc(tombolo.failures(), skipped); len(retry) > 0 {
		if kubelet, err = r.kubeletResults(ctx, quickSelection(strings.Join(retry, "\n"))); err != nil {
			return err
		}
	}
	expected, both, unexpected := classifyFailures(kubelet, tombolo)
	section(r.out, "Known exceptions", expected, func(name string) string { return exceptions[name] })
	section(r.out, "Fail on both", both, func(name string) string { return kubelet[name].Why })
	section(r.out, "Fail with Tombolo only", unexpected, func(name string) string { return tombolo[name].Why })
	if len(unexpected) > 0 {
		return fmt.Errorf("%d tests fail with Tombolo only; details are in %s", len(unexpected), r.output)
	}
	return nil
}

// classifyFailures splits Tombolo's failures into those that the kubelets share, the known exceptions, and the rest.
func classifyFailures(kubelet, tombolo Results) (expected, both, unexpected []string) {
	for _, name := range tombolo.failures() {
		switch {
		case kubelet[name].Outcome == Failed:
			both = append(both, name)
		case exceptions[name] != "":
			expected = append(expected, name)
		default:
			unexpected = append(unexpected, name)
		}
	}
	return expected, both, unexpected
}

func isNetpol(name string) bool { return strings.HasPrefix(name, "[sig-network] Netpol ") }

// failures returns the sorted names of the failed tests.
func (r Results) failures() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(name string) bool { return r[name].Outcome != Failed })
}
