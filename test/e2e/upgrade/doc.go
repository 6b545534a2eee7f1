// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package upgrade tests upgrades and rollbacks with the binaries of the releases; see package compat.
package upgrade
