// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package stdio implements the host side of an ssh:// link. It exposes the process's stdin and stdout as a connection to the node
// that started the process, and does not know what the connection carries.
//
// The listener and its connection are safe for concurrent use.
package stdio
