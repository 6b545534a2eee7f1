// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package docs finds the code blocks of the project's documents, so that each is tested: as a manifest, as values of the chart, as
// settings, as commands or as their output. Which commands the end-to-end tests run, and why others are not run, is recorded here.
//
// The package does not depend on what the commands do.
//
// # Concurrency
//
// Functions without shared state.
package docs
