// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/ipscope"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netconfig"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func TestRestartedNodeSendsNoStateWithoutItsPeers(t *testing.T) {
	registered := node("a", "1")
	registered.Annotations = map[string]string{networkpb.AnnotationPeer: `{"version":1,"podCIDRs":["10.251.2.0/24"]}`}
	client := cluster()
	if err := client.Tracker().Add(registered); err != nil {
		t.Fatal(err)
	}
	r := newReporter(t, netconfig.Settings{Pool: smallPool}, builtInHost("10.251.2.0/24"), func(o *netconfig.Env) {
		o.Credentials.Client = client
	})
	r.env.Settings.Mode = netconfig.On
	r.node = nil // the process has reached its host, but not its Node
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := r.reconcile(ctx); !errors.Is(err, ipscope.ErrUnknown) || r.sender.Sent != nil {
		t.Errorf("the node sent %v, with the error %v", r.sender.Sent, err)
	}
}

func TestRestartedNodeSendsNoStateWithoutItsSite(t *testing.T) {
	host := builtInHost("10.251.2.0/24")
	host.SiteAddress = "192.168.1.2"
	r := newReporter(t, netconfig.Settings{Pool: smallPool, PeerPort: -1}, host)
	r.env.Settings.Mode = netconfig.On
	r.node = nil // the process has reached its host, but not its Node
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := r.reconcile(ctx); !errors.Is(err, ipscope.ErrUnknown) || r.sender.Sent != nil {
		t.Errorf("the node sent %v, with the error %v", r.sender.Sent, err)
	}
}
