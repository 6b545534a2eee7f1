// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// profilesVolume names the volume for seccomp profiles copied to the host. The name must differ from all of the pod's volumes,
// or the pod could write its own profile.
func profilesVolume(pod *v1.Pod) string {
	name := "tombolo-seccomp"
	for slices.ContainsFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.Name == name }) {
		name = "x" + name
	}
	return name
}

// profileMode is the file mode of a copied seccomp profile. The runtime reads it as root.
const profileMode = 0o600

// Profiles provides seccomp profiles that are stored with the node process instead of on the host.
type Profiles interface {
	// Seccomp returns the profile at the given path, or NotFound.
	Seccomp(name string) ([]byte, error)
}

// seccompDir returns the host directory that the container's Localhost profile is relative to. If the node side has the profile,
// seccompDir copies all of the pod's node-side profiles to the host; otherwise it returns the host's seccomp directory.
func (b *configBuilder) seccompDir(ctx context.Context, c *v1.Container) (string, error) {
	own := path.Join(b.facts.RootDir, "seccomp")
	if b.opts.Profiles == nil {
		return own, nil
	}
	files, err := nodeProfiles(b.pod, b.opts.Profiles)
	if err != nil {
		return "", fmt.Errorf("reading the seccomp profile of container %q: %w", c.Name, err)
	}
	wanted := cri.LocalhostSeccomp(b.pod, c)
	if !slices.ContainsFunc(files, func(f host.File) bool { return f.Path == wanted }) {
		return own, nil
	}
	dir, err := b.opts.FileSets.WriteFiles(ctx, b.pod.UID, host.FileSet{
		Volume: profilesVolume(b.pod),
		Kind:   host.ConfigMapVolume,
		Files:  files,
	})
	if err != nil {
		return "", fmt.Errorf("copying the seccomp profile of container %q to the host: %w", c.Name, err)
	}
	return dir, nil
}

// nodeProfiles returns the pod's Localhost seccomp profiles that exist on the node side.
func nodeProfiles(pod *v1.Pod, from Profiles) ([]host.File, error) {
	var files []host.File
	for _, c := range podrules.Containers(pod) {
		name := cri.LocalhostSeccomp(pod, c)
		if name == "" || slices.ContainsFunc(files, func(f host.File) bool { return f.Path == name }) {
			continue
		}
		data, err := from.Seccomp(name)
		switch {
		case errdefs.IsNotFound(err):
		case err != nil:
			return nil, err
		default:
			files = append(files, host.File{Path: name, Data: data, Mode: profileMode})
		}
	}
	return files, nil
}
