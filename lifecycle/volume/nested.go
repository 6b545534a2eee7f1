// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"fmt"
	"path"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// mountPoints returns the directories to create in a volume for mounts nested inside it, which the runtime cannot create in a
// read-only volume. It returns only the outermost ones, relative to the volume.
func mountPoints(pod *v1.Pod, volume string) ([]string, error) {
	var out []string
	for _, c := range podrules.Containers(pod) {
		mounts := c.VolumeMounts
		paths := make([]string, len(mounts))
		for i := range mounts {
			paths[i] = path.Clean(mounts[i].MountPath)
		}
		sorted := slices.Sorted(slices.Values(paths))
		for i := range mounts {
			if mounts[i].Name != volume {
				continue
			}
			if strings.HasPrefix(paths[i], "../") {
				return nil, fmt.Errorf("invalid container mount point %v", paths[i])
			}
			out = append(out, outermost(sorted, paths[i]+"/")...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// outermost returns the paths under prefix, relative to it, omitting those nested inside another result.
func outermost(sorted []string, prefix string) []string {
	var out []string
	for _, p := range sorted {
		rel, below := strings.CutPrefix(p, prefix)
		nested := func(o string) bool { return strings.HasPrefix(rel, o+"/") || rel == o }
		if below && rel != "" && !slices.ContainsFunc(out, nested) {
			out = append(out, rel)
		}
	}
	return out
}
