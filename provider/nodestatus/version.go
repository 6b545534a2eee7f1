// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"regexp"
	"strings"
)

// KubernetesVersion is the Kubernetes release whose kubelet Tombolo matches. It is also the version of the API types in use.
const KubernetesVersion = "v1.37.2"

var notAllowed = regexp.MustCompile(`[^0-9A-Za-z.-]+`)

// KubeletVersion returns the value of status.nodeInfo.kubeletVersion: KubernetesVersion with the Tombolo version as its
// pre-release part, so that tools can parse it as a semantic version.
func KubeletVersion(version string) string {
	var parts []string
	for part := range strings.SplitSeq(notAllowed.ReplaceAllString(version, "-"), ".") {
		switch {
		case part == "":
		case len(part) > 1 && part[0] == '0' && strings.Trim(part, "0123456789") == "":
			parts = append(parts, "g"+part) // semver forbids leading zeros; such a number is an abbreviated commit hash
		default:
			parts = append(parts, part)
		}
	}
	return strings.Join(append([]string{KubernetesVersion + "-tombolo"}, parts...), ".")
}
