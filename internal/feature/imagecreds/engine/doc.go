// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package engine queries whether the host has an image credential provider for an image. Client is safe for concurrent use.
package engine
