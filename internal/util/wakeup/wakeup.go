// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package wakeup wakes a goroutine that waits on a channel with a capacity of one.
package wakeup

// Send wakes the receiver of c. It never blocks: wakeups that arrive while one is pending are coalesced.
func Send(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
