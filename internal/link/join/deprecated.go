// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"context"

	"k8s.io/utils/clock"
)

// Desk handles join and renewal requests.
//
// Deprecated: Use Server.
type Desk = Server

// DeskOptions configures a Server.
//
// Deprecated: Use ServerOptions.
type DeskOptions = ServerOptions

// NewDesk returns a Server.
//
// Deprecated: Use NewServer.
func NewDesk(o ServerOptions) *Server { return NewServer(o) }

// Ledger is a node's join directory.
//
// Deprecated: Use Store.
type Ledger = Store

// OpenLedger opens an existing Store.
//
// Deprecated: Use OpenStore.
func OpenLedger(dir string, clk clock.Clock) (*Store, error) { return OpenStore(dir, clk) }

// MakeLedger opens or initializes a Store.
//
// Deprecated: Use EnsureStore.
func MakeLedger(dir, host string, clk clock.Clock) (*Store, error) {
	return EnsureStore(dir, host, clk)
}

// Keeper renews a host's certificate.
//
// Deprecated: Use Renewer.
type Keeper = Renewer

// KeeperOptions configures a Renewer.
//
// Deprecated: Use RenewerOptions.
type KeeperOptions = RenewerOptions

// NewKeeper returns a Renewer.
//
// Deprecated: Use NewRenewer.
func NewKeeper(o RenewerOptions) *Renewer { return NewRenewer(o) }

// Wish describes the certificate that a host requests.
//
// Deprecated: Use Request.
type Wish = Request

// WishKey returns the key for a join request.
//
// Deprecated: Use RequestKey.
func (f Files) WishKey(ctx context.Context) ([]byte, error) { return f.RequestKey(ctx) }
