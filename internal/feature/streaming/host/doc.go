// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host serves StreamingService: it connects each flow of the node's tunnel to the runtime's streaming server,
// or to a container's log.
package host
