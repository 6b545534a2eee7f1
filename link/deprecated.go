// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import "time"

// FirstWords is the minimum number of bytes passed to Options.Recognize.
//
// Deprecated: Use MinRecognizeBytes.
const FirstWords = MinRecognizeBytes

// ErrStranger means that the target is not the expected kind of server.
//
// Deprecated: Use ErrUnexpectedPeer.
var ErrStranger = ErrUnexpectedPeer

// Hopeless returns the link's error if waiting for the link is pointless.
//
// Deprecated: Use PeerError.
func (l *Link) Hopeless() error { return l.PeerError() }

// Heard returns when the peer last sent any data.
//
// Deprecated: Use LastSeen.
func (l *Link) Heard() time.Time { return l.LastSeen() }
