// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package results has what the benchmarks' reports share: targets, load and memory readings, the format of numbers and the JSON file.
//
// # Concurrency
//
// The package has no state.
package results
