// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"
)

const (
	samplePeriod  = 100 * time.Millisecond
	sampleTimeout = 20 * time.Second
)

// sample prints when each request started, and the server's name or "lost" and the error.
func sample(address string) error {
	for started := range time.Tick(samplePeriod) {
		go func() {
			name, err := call(address, sampleTimeout, opName)
			if err != nil || name == "" {
				name = fmt.Sprint("lost ", err)
			}
			fmt.Println(started.UnixMilli(), name)
		}()
	}
	return nil
}
