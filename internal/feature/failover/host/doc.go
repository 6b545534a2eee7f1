// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host serves FailoverService. A reverse:// or ssh:// host has one connection, so fencing never sees a second node process
// while the first one keeps it.
//
// A Service is safe for concurrent use.
package host
