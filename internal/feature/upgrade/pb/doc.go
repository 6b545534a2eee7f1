// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb holds the generated code of UpgradeService, the protocol of host upgrades over the link.
package pb
