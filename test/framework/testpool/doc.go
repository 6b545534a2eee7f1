// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package testpool has the fixtures for tests of pools: as processes, as a Helm release, on two ordinary nodes, and with a cloud
// whose machines are testbed hosts.
package testpool
