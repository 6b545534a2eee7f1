// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package proberepeat lets the host repeat a succeeding probe, so that its attempts need not cross the link. The host decides
// nothing: the first attempt that is not a plain success ends the repetition, and the node takes over.
//
// The engine imports this package, so it must not import gRPC. Package host/remote has the client and the server.
package proberepeat
