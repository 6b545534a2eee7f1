// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build race

package scenario

// raceDetector reports whether the race detector is enabled, which makes everything about ten times slower. A test that runs at a
// smaller size then must be named in the Makefile's target histories, which runs it at full size.
const raceDetector = true
