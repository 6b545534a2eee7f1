// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package link tests each kind of link, the identities of both ends, and what pods notice when a process or the link fails.
package link
