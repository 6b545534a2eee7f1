// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host tests the host's own settings: its policy, offline operation, images, static pods, resource pressure and
// self-upgrades.
package host
