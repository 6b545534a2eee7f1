// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package statspb is the generated protocol of StatsService, which reports the usage that CRI does not.
package statspb
