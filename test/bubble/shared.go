// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build race && !go1.27

package bubble

const timersShareRaceContext = true
