// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package inbox passes connections that are already accepted to a server that needs a net.Listener.
//
// A Listener is safe for concurrent use and starts no goroutines.
package inbox
