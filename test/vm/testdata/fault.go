// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package main is an overlay for cmd/tombolo that makes the binary fail the trial of a host upgrade.
package main

import (
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

// fault is set by the linker. TestHostUpgrade overlays this file onto cmd/tombolo, for a binary that works as a node and passes
// the check of an upgrade, but fails its trial.
var fault string

func init() {
	if !strings.Contains(os.Getenv("TOMBOLO_UPGRADE_STEP"), `"role":"trial"`) {
		return
	}
	if fault == "crash" {
		panic("crashing at start")
	}
	signal.Ignore(syscall.SIGTERM)
	time.Sleep(time.Hour)
}
