// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package machine reads machine info from /proc, /sys, /etc and the container runtime.
package machine
