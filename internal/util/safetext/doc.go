// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package safetext sanitizes and truncates untrusted text from a peer, so that it is safe in logs, terminals and API objects.
//
// The package does not know the text's source or destination. It is stateless and safe for concurrent use.
package safetext
