// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb holds the generated code of ShutdownService, the protocol of graceful host shutdown.
package pb
