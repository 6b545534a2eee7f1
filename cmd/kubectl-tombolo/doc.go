// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command kubectl-tombolo is the kubectl plugin for pools: it adds machines over SSH, removes their nodes, and manages join tokens.
//
// It builds for Linux, macOS and Windows, and so must every package that it imports.
package main
