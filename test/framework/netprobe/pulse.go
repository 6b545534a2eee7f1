// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"
)

// pulseTimeout is short, so that the client's SYN backoff does not hide the end of an outage.
const pulseTimeout = 3 * time.Second

// pulse prints when each request started and ended, whether it succeeded, and its error.
func pulse(address string) error {
	for started := range time.Tick(samplePeriod) {
		go func() {
			name, err := call(address, pulseTimeout, opName)
			fmt.Println(started.UnixMilli(), time.Now().UnixMilli(), err == nil && name != "", err)
		}()
	}
	return nil
}
