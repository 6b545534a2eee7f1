// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package upgrade tests upgrades and rollbacks with the binary of the last release, and captures the snapshots of package stored.
package upgrade
