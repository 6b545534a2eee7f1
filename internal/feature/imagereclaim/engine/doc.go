// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package engine calls ImageReclaimService.
package engine
