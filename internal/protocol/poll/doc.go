// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poll keeps the node's periodic calls cheap on a metered link. A marked call travels on one stream of PollService, which carries
// each request and response as a delta against the method's earlier messages. Calls that start together share a packet, so periodic work
// follows one Schedule.
//
// The node triggers each repetition, and nothing is cached. A response is therefore never older than its call, and timeouts, fencing and
// the offline engine's timer see ordinary calls. A timer on the host would save little, because the facts differ every time, and each end
// must receive data within the link's keepalive interval anyway.
//
// Without a working stream, a poll is a direct call. That covers a hand-back from the offline engine and every failure of the link.
//
// The package imports no gRPC, so that the engine can use it.
package poll
