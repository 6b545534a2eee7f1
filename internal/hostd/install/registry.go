// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import imagemirrorhost "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/host"

const (
	// registryDir is the config_path in containerd.toml.
	registryDir = configDir + "/certs.d"
	// ownerRegistryDir holds the owner's entries. Older containerd instances read it directly.
	ownerRegistryDir = "/etc/containerd/certs.d"
)

// RegistryConfig returns where a host may add its registry mirror. dir is --registry-config-dir, which tombolo-containerd.service does
// not need.
func RegistryConfig(socket, dir string) imagemirrorhost.Config {
	return registryConfig(socket, dir, imagemirrorhost.Config{Dir: registryDir, OwnerDir: ownerRegistryDir})
}

func registryConfig(socket, dir string, overlay imagemirrorhost.Config) imagemirrorhost.Config {
	own := socket == Socket && dir == ""
	switch {
	case (own || dir == overlay.Dir) && imagemirrorhost.IsOverlay(overlay):
		return overlay
	case own:
		return imagemirrorhost.Config{Dir: overlay.OwnerDir}
	}
	return imagemirrorhost.Config{Dir: dir}
}

func (i *Installer) registryOverlay() imagemirrorhost.Config {
	return imagemirrorhost.Config{Dir: i.path(registryDir), OwnerDir: i.path(ownerRegistryDir)}
}
