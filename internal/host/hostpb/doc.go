// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package hostpb is the wire format of package host: the service tombolo.host.v1.HostService in host.proto, and the Go code that
// `make generate` produces from it. Only host/remote and its internal packages use it.
//
// # Concurrency
//
// Messages are plain data and not safe for concurrent writes; clients may be shared.
package hostpb
