// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package batchpb holds the generated code of BatchService.
package batchpb
