// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb holds the generated code of StreamingService, the protocol of resumable exec, attach and port-forward connections.
package pb
