// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package flow

import "slices"

// Median returns the middle value, or the mean of the middle two. The values must not be empty.
func Median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
