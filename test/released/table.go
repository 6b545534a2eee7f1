// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package released

import "slices"

// A Release is a released version of Tombolo, and the commit that it was built from.
type Release struct{ Version, Commit string }

// All returns the releases, the oldest first. Each release adds a row.
func All() []Release {
	return []Release{
		{"0.1", "5b7372f15f27b7754bf1f28f9ee6340d5031d4aa"},
		{"0.2", "da019370aadeb55ed9b8bb7f7ee43efbb761581a"},  // adds the pod network, offline operation, plugins and pools
		{"0.3", "5cf3076ec761d94a5fd3d378d0a545eb4a006d1c"},  // adds the autoscaler, host upgrades, sites and host install
		{"0.4", "95804a4b0fe31cc9f0b41762dd1a6854a22b900d"},  // adds the registry mirror, upgrade probation and endpoint announcements
		{"0.5", "e6f1f6ece9ca3e39f46f76cf239f893b35e32284"},  // adds failover, and the kubelet's names for local volumes
		{"0.6", "9a739d6e8e8125602ade77630c14a26bf16a3ab9"},  // adds NFS volumes, the profile edge and joins at a node port
		{"0.7", "b2e62eff5002811a6a066d47ff1474bde8719fa4"},  // adds pull leases, shutdown records and postponed upgrades
		{"0.8", "8b41b45de6a85908e968fb25a7a6ef59702a08e2"},  // adds parked slots and the test sandbox
		{"0.9", "e5ce7f55c23c11e0336aedbbba481b1142b28399"},  // adds the self-shutdown timer, and the protection and installation records
		{"0.10", "f984b300842cea5a38c446e2d1eadff26bdff3b1"}, // adds CA rotation, pull before stop and resumable downloads
		{"0.11", "79ca3feb73788dff7bf94857d1a398b598406e39"}, // adds replacements, pending joins, the shared watch and machines' protection
	}
}

// Last returns the newest release, which is the baseline of the compatibility checks.
func Last() Release {
	all := All()
	return all[len(all)-1]
}

// Find returns the release with a version.
func Find(version string) (Release, bool) {
	for _, release := range All() {
		if release.Version == version {
			return release, true
		}
	}
	return Release{}, false
}

// Since reports whether r is the release with a version, or a later one.
func (r Release) Since(version string) bool {
	first, _ := Find(version)
	return slices.Index(All(), r) >= slices.Index(All(), first)
}
