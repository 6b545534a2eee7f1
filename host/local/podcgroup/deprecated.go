// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podcgroup

// SetTiers calls SetQOSShares.
//
// Deprecated: Use SetQOSShares.
func (m *Manager) SetTiers(cpus int, burstableShares int64) error {
	return m.SetQOSShares(cpus, burstableShares)
}
