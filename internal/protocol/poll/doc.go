// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poll keeps the node's periodic calls cheap on a metered link. A marked call travels on one stream of PollService, which
// carries only what differs from earlier calls. Calls that start together share a packet, so periodic work follows one Schedule.
//
// Nothing is cached: the host executes each call after it was made. The package imports no gRPC, so that the engine can use it.
package poll
