// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package terminal gives a test a pseudo-terminal, on Linux.
package terminal
