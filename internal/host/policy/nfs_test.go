// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
)

func TestNFSServersMustBeListed(t *testing.T) {
	m := newMachine(t)
	if m.policy(t, "allow: {privileged: true, hostPaths: [{path: /}]}").AllowsNFSServer("192.0.2.1") {
		t.Error("a policy without nfsServers allows a server")
	}
	p := m.policy(t, `allow: {nfsServers: [NAS.example.com, 192.0.2.1, 10.96.0.0/12, "fd00::/64"]}`)
	for server, want := range map[string]bool{
		"nas.example.com.":    true,
		"192.0.2.1":           true,
		"::ffff:192.0.2.1":    true,
		"10.100.0.7":          true,
		"fd00::7":             true,
		"192.0.2.10":          false,
		"nas.example.com.org": false,
		"10.96.0.0/12":        false,
		"010.96.0.1":          false, // the resolver reads this as 8.96.0.1
		"":                    false,
	} {
		if got := p.AllowsNFSServer(server); got != want {
			t.Errorf("AllowsNFSServer(%q) = %t", server, got)
		}
	}
}

func TestInvalidNFSServerNamesItsField(t *testing.T) {
	for _, server := range []string{"", "*", "nas:/export", "nas:2049", "10.96.0.1/12", "fe80::1%eth0", "192.168.1.300", "::ffff:192.0.2.1"} {
		_, err := Parse(fmt.Appendf(nil, "%sallow: {nfsServers: [nas, %q]}", header, server), Dirs{})
		if !errdefs.IsInvalidArgument(err) || !strings.Contains(err.Error(), "allow.nfsServers[1]") {
			t.Errorf("server %q: got %v, want InvalidArgument with the field's name", server, err)
		}
	}
}
