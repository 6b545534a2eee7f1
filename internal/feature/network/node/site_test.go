// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestSiteAddressIsValidated(t *testing.T) {
	settings := Settings{Pool: smallPool, AllowedHostCIDRs: prefixes("192.168.0.0/16", "10.0.0.0/8")}
	for address, problem := range map[string]string{
		"192.168.1.2": "", "": "set --site-cidr", "172.16.0.2": "--allowed-host-cidrs", "10.251.2.5": "outside the pod network",
		"127.0.0.1": "unicast", "169.254.1.1": "unicast", "224.0.0.1": "unicast", "::ffff:192.168.1.2": "unicast", "fd00::1%eth0": "unicast", "lan": "unicast",
	} {
		if got := settings.siteOf(&report{SiteAddress: address}); got.address.IsValid() != (problem == "") || !strings.Contains(got.problem, problem) {
			t.Errorf("address %q: got %+v, want the problem %q", address, got, problem)
		}
	}
}

func TestRestartedNodeSendsNoStateWithoutItsSite(t *testing.T) {
	host := builtInHost("10.251.2.0/24")
	host.SiteAddress = "192.168.1.2"
	r := newReporter(t, Settings{Pool: smallPool, PeerPort: -1}, host)
	r.opts.Mode = On
	r.node = nil // the process has reached its host, but not its Node
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := r.reconcile(ctx); !errors.Is(err, errScopeUnknown) || r.sender.sent != nil {
		t.Errorf("the node sent %v, with the error %v", r.sender.sent, err)
	}
}
