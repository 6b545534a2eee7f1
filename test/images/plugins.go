// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package images

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

const storageRepository = "registry.k8s.io/sig-storage/"

// Images of unmodified upstream binaries, at the versions in tools/parts, under the names that manifests use. No registry has them, so a
// container of GenericDevicePlugin needs an imagePullPolicy other than the default for its tag.
const (
	GenericDevicePlugin = "docker.io/squat/generic-device-plugin:latest"
	SampleDevicePlugin  = e2eRepository + "sample-device-plugin:1.8.0"
	CSIRegistrar        = storageRepository + "csi-node-driver-registrar:v2.17.0"
	CSIResizer          = storageRepository + "csi-resizer:v2.2.0"
	CSILivenessProbe    = storageRepository + "livenessprobe:v2.19.0"
)

// Images of stand-ins. The first three run the command csistandin. The snapshotter only sleeps, and OldBusybox is [Busybox] under
// the tag in the CSI mock manifests.
const (
	HostPathPlugin = storageRepository + "hostpathplugin:v1.17.1"
	CSIProvisioner = storageRepository + "csi-provisioner:v6.3.0"
	CSIAttacher    = storageRepository + "csi-attacher:v4.12.0"
	CSISnapshotter = storageRepository + "csi-snapshotter:v8.6.0"
	OldBusybox     = e2eRepository + "busybox:1.36.1-1"
)

// standIn is the package of the stand-ins, and the file name of their binary.
const standIn = "csistandin"

// pluginPrograms maps each plugin image to its binary (a part, or standIn) and its entrypoint.
var pluginPrograms = map[string]struct{ binary, entrypoint string }{
	GenericDevicePlugin: {"generic-device-plugin", "/generic-device-plugin"},
	SampleDevicePlugin:  {"sample-device-plugin", "/sampledeviceplugin"},
	CSIRegistrar:        {"csi-node-driver-registrar", "/csi-node-driver-registrar"},
	CSIResizer:          {"csi-resizer", "/csi-resizer"},
	CSILivenessProbe:    {"livenessprobe", "/livenessprobe"},
	HostPathPlugin:      {standIn, "/hostpathplugin"},
	CSIProvisioner:      {standIn, "/csi-provisioner"},
	CSIAttacher:         {standIn, "/csi-attacher"},
	CSISnapshotter:      {"pause", "/csi-snapshotter"},
	OldBusybox:          {},
}

// pluginImage puts a binary on the busybox userland. The entrypoint is a link, so images with the same binary share its layer.
func pluginImage(base Layer, name, binary string) Image {
	image := busyboxImage(base)
	image.Names = []string{name}
	if entrypoint := pluginPrograms[name].entrypoint; entrypoint != "" {
		path := "/usr/local/bin/" + pluginPrograms[name].binary
		image.Layers = append(image.Layers, Layer{{Path: path, Source: binary}}, Layer{{Path: entrypoint, Link: path}})
		image.Settings.Entrypoint, image.Settings.Cmd = []string{entrypoint}, nil
	}
	return image
}

// PluginArchive is like [Archive] for the named images of device plugins, CSI drivers and their sidecars. It needs only the parts
// of those images. The archive's file name changes with its content.
func PluginArchive(ctx context.Context, parts, cache string, names ...string) (string, error) {
	programs, done, err := findPrograms(ctx, StandardSet, parts, cache)
	if err != nil {
		return "", err
	}
	defer done()
	h, base := sha256.New(), userland(programs)
	fmt.Fprintln(h, Version, programs.Applets, names)
	binaries := []string{programs.Busybox}
	var all []Image
	var standInBinary string
	for _, name := range names {
		program, known := pluginPrograms[name]
		binary := filepath.Join(parts, program.binary)
		switch {
		case !known:
			return "", fmt.Errorf("assembling image %s: it must be one of the plugin images", name)
		case program.binary == "":
			binary = programs.Busybox
		case program.binary == standIn:
			if standInBinary == "" {
				if standInBinary, err = buildStandIn(ctx, cache); err != nil {
					return "", err
				}
			}
			binary = standInBinary
		}
		all = append(all, pluginImage(base, name, binary))
		if !slices.Contains(binaries, binary) {
			binaries = append(binaries, binary)
		}
	}
	key, err := contentKey(h, binaries)
	if err != nil {
		return "", fmt.Errorf("%w; run go run -C tools ./cmd/parts build plugins plugins-extra", err)
	}
	return assemble(cache, key, func() ([]Image, error) { return all, nil })
}

// buildStandIn returns the path of the stand-ins' binary. It is cached by its build ID, because linking it takes seconds.
func buildStandIn(ctx context.Context, cache string) (string, error) {
	run := func(args ...string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, "go", append(args, "-trimpath", "-buildvcs=false", "github.com/tombolo-dev/tombolo/test/images/"+standIn)...)
		cmd.Env, cmd.Stderr = append(os.Environ(), "CGO_ENABLED=0"), os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("building the CSI stand-ins: %w", err)
		}
		return out, nil
	}
	id, err := run("list", "-export", "-f={{.BuildID}}")
	if err != nil {
		return "", err
	}
	binary := filepath.Join(cache, "images", fmt.Sprintf("%s-%.6x", standIn, sha256.Sum256(id)))
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	dir, err := os.MkdirTemp(filepath.Dir(binary), standIn+".*")
	if err != nil {
		return "", fmt.Errorf("building the CSI stand-ins: %w", err)
	}
	defer os.RemoveAll(dir)
	if _, err := run("build", "-ldflags=-s -w", "-o", dir); err != nil {
		return "", err
	}
	return binary, os.Rename(filepath.Join(dir, standIn), binary)
}
