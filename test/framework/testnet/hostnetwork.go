// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"context"
	"fmt"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// GatewayObjects lists the interfaces, routes and nftables tables that a gateway has added to f's node.
func GatewayObjects(f *framework.Fixture) string {
	f.Helper()
	return InNetwork(f, `all=$(ip -brief link; ip route show table all; nft list tables); echo "$all" | grep tombolo-gw || true`)
}

// InNetwork runs a shell script in the host's network namespace.
func InNetwork(f *framework.Fixture, script string) string {
	f.Helper()
	out, err := f.Host.ExecInNetwork(context.WithoutCancel(f.Context()), "sh", "-ec", script)
	framework.Must(f.T, err)
	return out
}

// NetworkState describes everything on the host that a pod network can change, except for IP forwarding and the anycast routes
// that come with it. It omits link-local routes, which the kernel adds some time after an interface.
func NetworkState(f *framework.Fixture) string {
	f.Helper()
	files, err := f.Host.Exec(context.WithoutCancel(f.Context()), "sh", "-c",
		`find "$1" -type f -exec cksum {} +; ls -A "$2"; find /run -path '/run/tombolo*'`, "sh", f.Host.CNIConfDir(), f.Host.CNIBinDir())
	framework.Must(f.T, err)
	return files + InNetwork(f, `ip -brief link; ip rule; ip -6 rule; ip route show table all | grep -v -e fe80:: -e ff00:: -e ^anycast
		nft --stateless list ruleset; iptables-legacy-save | grep -e ^- || true`)
}

// SetLinkCut inserts (-I) or deletes (-D) rules that drop the link's packets. The host keeps its access to the internet.
func SetLinkCut(f *framework.Fixture, verb string) {
	f.Helper()
	InNetwork(f, fmt.Sprintf("iptables %[1]s INPUT -s %[2]s -j DROP; iptables %[1]s OUTPUT -d %[2]s -j DROP", verb, f.Env.Cluster.Address()))
}
