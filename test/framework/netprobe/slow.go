// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"time"
)

const (
	slowTime   = time.Second
	slowPeriod = 200 * time.Millisecond
)

// slow prints the results in the order of their start, so a line proves that all earlier requests have ended.
func slow(address string) error {
	results := make(chan chan string, 2*sampleTimeout/slowPeriod)
	go func() {
		for range time.Tick(slowPeriod) {
			result := make(chan string, 1)
			results <- result
			go func() { result <- slowRequest(address) }()
		}
	}()
	for {
		result := <-results
		if _, err := fmt.Println(<-result); err != nil {
			return err
		}
	}
}

func slowRequest(address string) string {
	started := time.Now()
	conn, err := open(address, sampleTimeout, request{Operation: opSlowName})
	times := fmt.Sprint(started.UnixMilli(), time.Since(started).Milliseconds())
	if err != nil {
		return fmt.Sprint(times, " ", err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(sampleTimeout)); err != nil {
		return fmt.Sprint(times, " ", err)
	}
	if name, err := io.ReadAll(conn); err != nil || len(name) == 0 {
		return fmt.Sprintf("%s received %q: %v", times, name, err)
	}
	return times + " ok"
}
