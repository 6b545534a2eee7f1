// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package guestlist limits the number of connections that have not authenticated yet.
//
// Deprecated: Tombolo no longer uses this package, which remains for existing importers.
package guestlist

import (
	"net"

	"github.com/tombolo-dev/tombolo/internal/util/connlimit"
)

// List tracks unauthenticated connections.
type List struct{ limiter *connlimit.Limiter }

// New returns a List that allows limit unauthenticated connections.
func New(limit int) *List { return &List{connlimit.New(limit)} }

// LetIn tracks a connection until release is called. Above the limit, it evicts the oldest connection of the busiest source.
func (l *List) LetIn(from net.Addr, evict func()) (release func()) { return l.limiter.Add(from, evict) }
