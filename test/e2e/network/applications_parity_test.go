// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

// testParity compares the record of each path across a link with that between two pods of the ordinary node.
func testParity(a applications) {
	for family, familyName := range []string{"IPv4", "IPv6"} {
		reference := appPath{a.neighbor, a.ordinary}
		for _, path := range append(a.paths(), reference) {
			a.background(path.from, path.name()+familyName, append([]string{"record"}, a.targets(path.to, family)...)...)
		}
		ordinary := parseRecord(a.result(reference.name() + familyName))
		a.Logf("The ordinary node's record for %s:\n%s", familyName, formatRecord(ordinary))
		want := maps.Clone(ordinary)
		// The reference passes only one machine, whose portmap plugin masquerades the clients in its own pod CIDR.
		for _, name := range []string{"tcp-source-ip", "udp-source-ip", "udp-source-port"} {
			if ordinary[name] == "" { // a probe that fails in the same way on every path would yield equal records
				a.Fatalf("the ordinary node's record for %s lacks %s", familyName, name)
			}
			want[name+"/host-port"] = ordinary[name]
		}
		for _, path := range a.paths() {
			got := parseRecord(a.result(path.name() + familyName))
			for _, name := range slices.Sorted(maps.Keys(want)) {
				if got[name] != want[name] {
					a.Errorf("%s over %s, %s: got %q, want %q", path.name(), familyName, name, got[name], want[name])
				}
			}
		}
	}
}

// targets returns the arguments of sockprobe record.
func (a applications) targets(server app, family int) []string {
	pod := server.Status.PodIPs[family].IP
	octets := netip.MustParseAddr(pod).AsSlice()
	octets[len(octets)-1] = 250
	unused, _ := netip.AddrFromSlice(octets)
	hostIPs := server.Status.HostIPs
	return []string{
		testnet.Address(pod, testnet.BackendPort),
		a.frontend(server.Name, family),
		testnet.Address(hostIPs[min(family, len(hostIPs)-1)].IP, testnet.HostPort),
		testnet.Address(unused.String(), testnet.BackendPort),
		a.frontend("empty", family),
	}
}

func parseRecord(text string) map[string]string {
	record := map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		name, observation, _ := strings.Cut(line, ": ")
		record[name] = observation
	}
	return record
}

func formatRecord(record map[string]string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(record)) {
		fmt.Fprintf(&text, "%s: %s\n", name, record[name])
	}
	return text.String()
}
