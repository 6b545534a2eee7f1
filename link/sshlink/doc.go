// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package sshlink defines the types of the fields of hostconn.SSH, which configures an ssh:// link. Package internal/link/sshdial
// implements the link.
package sshlink
