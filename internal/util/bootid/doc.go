// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package bootid reads the kernel's boot ID, by which a stored record shows whether the machine has rebooted since it was written.
package bootid
