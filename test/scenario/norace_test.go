// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build !race

package scenario

// raceDetector reports whether the race detector is enabled, which makes everything about ten times slower.
const raceDetector = false
