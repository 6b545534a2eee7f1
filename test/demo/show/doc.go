// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package show has the steps that make demo and make demo-kind share. It prints the commands that a user would run, and fails unless each
// step has the result that it claims. The commands run in the repository's root directory.
//
// The package must build for macOS, so it does not import the testbed.
package show
