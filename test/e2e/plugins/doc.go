// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package plugins tests CSI drivers, DRA drivers and device plugins.
package plugins
