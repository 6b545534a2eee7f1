// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package daemon runs "tombolo host": it loads the host's files, opens a hostd.Stack, and serves it to nodes over the selected link,
// with offline operation, the status socket and pool membership. Machine gives the other host commands access to the same pods.
//
// The package parses no flags, but its errors name them.
package daemon
