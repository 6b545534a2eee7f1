// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

// TendDisk calls StartDiskMaintenance.
//
// Deprecated: Use StartDiskMaintenance.
func (h *Host) TendDisk() { h.StartDiskMaintenance() }
