// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package containerlogs reads and removes container log files, and reads termination messages.
//
// A Store is safe for concurrent use and takes no pod locks.
package containerlogs
