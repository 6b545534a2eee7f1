// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// The plugin types, as plugins report them at registration.
const (
	TypeCSI    = "CSIPlugin"
	TypeDRA    = "DRAPlugin"
	TypeDevice = "DevicePlugin"
)

// KubeletDir is the directory that the manifests of plugins assume.
const KubeletDir = "/var/lib/kubelet"

// The directories that plugins use, relative to the root directory.
const (
	RegistryDir      = "plugins_registry"
	PluginsDir       = "plugins"
	DevicePluginsDir = "device-plugins"
	PodResourcesDir  = "pod-resources"
)

// The kubelet's directories for the staging paths of CSI volumes, relative to the root directory. CSIDir has one for each driver.
const (
	CSIDir      = PluginsDir + "/kubernetes.io/csi"
	CSIBlockDir = CSIDir + "/volumeDevices"
)

// Dirs returns the directories that plugins use, relative to the root directory.
func Dirs() []string { return []string{RegistryDir, PluginsDir, DevicePluginsDir, PodResourcesDir} }

// RecordsDir holds the records, relative to the root directory. No plugin uses it.
const RecordsDir = "plugin-records"

// Root is a host's root directory, which takes the place of KubeletDir. The empty Root maps nothing.
type Root string

// Map returns the place below the root directory that a path at or below KubeletDir stands for, and any other path unchanged. It is
// idempotent, also if the root directory is below KubeletDir.
func (r Root) Map(path string) string {
	if rel, ok := Within(KubeletDir, path); ok && r != "" && !r.contains(path) {
		return filepath.Join(string(r), rel)
	}
	return path
}

// MapVolume applies Map to the host path of a hostPath or local volume.
func (r Root) MapVolume(v host.Volume) host.Volume {
	if v.HostPath = r.Map(v.HostPath); v.Local != nil {
		local := *v.Local
		local.Path = r.Map(local.Path)
		v.Local = &local
	}
	return v
}

// Spelling returns the name by which the plugin with the given endpoint knows the root directory.
func (r Root) Spelling(endpoint string) string {
	if r.contains(endpoint) {
		return string(r)
	}
	return KubeletDir
}

func (r Root) contains(path string) bool {
	_, ok := Within(string(r), path)
	return ok && r != ""
}

// Within returns path relative to dir, which must be clean, if path is dir or is below it. It compares whole components and does not
// resolve symlinks.
func Within(dir, path string) (rel string, ok bool) {
	if path = filepath.Clean(path); path == dir {
		return ".", true
	}
	return strings.CutPrefix(path, dir+"/")
}
