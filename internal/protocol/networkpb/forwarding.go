// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"fmt"
	"strings"
)

// ForwardingRemedy explains how to open a firewall chain that Tombolo does not manage. chain is the family or the legacy command, the
// table and the name.
func ForwardingRemedy(chain string) string {
	remedy := `add the rules 'iifname "tombolo0" accept' and 'oifname "tombolo0" accept' to it, before any rule that drops or rejects`
	family, rest, _ := strings.Cut(chain, " ")
	table, name, _ := strings.Cut(rest, " ")
	switch {
	case table == "firewalld":
		remedy = "run 'firewall-cmd --permanent --zone=trusted --add-interface=tombolo0 && firewall-cmd --reload' on the host"
	case name == "FORWARD" && family != "inet":
		command := family
		if family == "ip" || family == "ip6" {
			command += "tables"
		}
		remedy = fmt.Sprintf("run '%[1]s -t %[2]s -I FORWARD -i tombolo0 -j ACCEPT' and '%[1]s -t %[2]s -I FORWARD -o tombolo0 -j ACCEPT' on the host, "+
			"and save the rules", command, table)
	}
	return fmt.Sprintf("the host's firewall chain %q drops or rejects forwarded packets, so pods may not reach the internet: %s", chain, remedy)
}
