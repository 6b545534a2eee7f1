// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podlogs

// Keeper is an alias of Rotator.
//
// Deprecated: Use Rotator.
type Keeper = Rotator
