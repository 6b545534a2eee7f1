// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package engine reads the file on the host that the node's --resolv-conf flag names. Source is safe for concurrent use.
package engine
