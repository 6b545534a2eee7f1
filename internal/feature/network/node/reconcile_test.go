// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func TestRestartedNodeSendsNoStateWithoutItsPeers(t *testing.T) {
	registered := node("a", "1")
	registered.Annotations = map[string]string{networkpb.AnnotationPeer: `{"version":1,"podCIDRs":["10.251.2.0/24"]}`}
	client := cluster()
	if err := client.Tracker().Add(registered); err != nil {
		t.Fatal(err)
	}
	r := newReporter(t, Settings{Pool: smallPool}, builtInHost("10.251.2.0/24"), func(o *Options) { o.Client = client })
	r.opts.Mode = On
	r.node = nil // the process has reached its host, but not its Node
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := r.reconcile(ctx); !errors.Is(err, errScopeUnknown) || r.sender.sent != nil {
		t.Errorf("the node sent %v, with the error %v", r.sender.sent, err)
	}
}
