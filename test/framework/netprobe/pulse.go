// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"net"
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

// datagrams keeps one UDP flow busy, whatever becomes of its server. It prints each response or error.
func datagrams(address string) error {
	conn, err := net.DialTimeout("udp", address, probeTimeout) //nolint:gosec // the test chooses the address
	if err != nil {
		return err
	}
	name := make([]byte, 256)
	for range time.Tick(samplePeriod) {
		_, writeErr := conn.Write([]byte{byte(opName)})
		deadlineErr := conn.SetReadDeadline(time.Now().Add(time.Second))
		n, readErr := conn.Read(name)
		fmt.Println(string(name[:n]), cmp.Or(writeErr, deadlineErr, readErr))
	}
	return nil
}
