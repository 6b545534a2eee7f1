// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	utilversion "k8s.io/apimachinery/pkg/util/version"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/discovery"
)

// KubernetesVersion is the Kubernetes release whose kubelet Tombolo matches.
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

// limitVersion returns kubeletVersion with its release lowered to that of the API server if it is ahead, because the version skew
// policy forbids a kubelet that is newer than the API server, and upgrade tools enforce that. server may be nil.
func limitVersion(kubeletVersion string, server *apiversion.Info) string {
	if server == nil {
		return kubeletVersion
	}
	release, suffix, hasSuffix := strings.Cut(kubeletVersion, "-")
	ours, err := utilversion.ParseGeneric(release)
	if err != nil {
		return kubeletVersion
	}
	limit, err := utilversion.ParseGeneric(server.GitVersion)
	if err != nil || limit.Major() == 0 { // a development build reports v0.0.0
		return kubeletVersion
	}
	if emulated, err := utilversion.ParseGeneric(server.EmulationMajor + "." + server.EmulationMinor); err == nil && emulated.Minor() < limit.Minor() {
		limit = emulated
	}
	if limit.AtLeast(ours) {
		return kubeletVersion
	}
	release = fmt.Sprintf("v%d.%d.%d", limit.Major(), limit.Minor(), limit.Patch())
	if !hasSuffix {
		return release
	}
	return release + "-" + suffix
}

// serverVersion caches the API server's version, which changes when the control plane is upgraded.
type serverVersion struct {
	info *apiversion.Info // nil until a request succeeds
	next time.Time
}

// requested reports whether refresh has been called. A failed request does not block registration.
func (v *serverVersion) requested() bool { return !v.next.IsZero() }

// refresh requests the version if it is due. After a failure, it keeps the last version and is due again after updatePeriod.
func (v *serverVersion) refresh(ctx context.Context, client discovery.ServerVersionInterfaceWithContext, now time.Time) error {
	if now.Before(v.next) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	info, err := client.ServerVersionWithContext(ctx)
	if err != nil {
		v.next = now.Add(updatePeriod)
		return fmt.Errorf("getting the API server's version: %w", err)
	}
	v.info, v.next = info, now.Add(reportPeriod)
	return nil
}
