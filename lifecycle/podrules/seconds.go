// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import "time"

// maxDuration is effectively infinite, but small enough that adding durations to it does not overflow.
const maxDuration = 100 * 365 * 24 * time.Hour

// Seconds converts an API field in seconds to a duration. It caps the result, because some fields are unbounded and would overflow.
func Seconds(n int64) time.Duration {
	if n > int64(maxDuration/time.Second) {
		return maxDuration
	}
	return time.Duration(n) * time.Second
}
