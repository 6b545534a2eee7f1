// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package unmap removes the pages of the running binary from the process's resident set.
//
// The package must import only basic standard packages, because dnsproxy/dormant calls it before the others are initialized.
package unmap
