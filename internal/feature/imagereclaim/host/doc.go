// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host serves ImageReclaimService.
package host
