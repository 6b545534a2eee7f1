// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package local defines the type of hostconn.Options.Disk. Package internal/host/local implements the host.
package local
