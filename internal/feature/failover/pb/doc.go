// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb is the generated code of FailoverService, through which a partitioned node process learns of its successor.
package pb
