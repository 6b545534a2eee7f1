// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

// StaticLabel returns the value of the kubelet's "static" metric label.
func StaticLabel(static bool) string {
	if static {
		return "true"
	}
	return ""
}
