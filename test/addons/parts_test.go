// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"encoding/json"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// sources returns the directory of a part's pinned module in sigs.k8s.io.
func (c cluster) sources(part string) string {
	c.Helper()
	out, err := c.bed.Command(c.Context(), "go", "-C", "../../tools/parts/"+part, "mod", "download", "-json", "sigs.k8s.io/"+part).Output()
	c.must(err)
	var module struct{ Dir string }
	c.must(json.Unmarshal(out, &module))
	return module.Dir
}

// partImage returns an image that has only a part's static binary, at path.
func (c cluster) partImage(part, path string) images.Image {
	return images.Image{
		Names:  []string{imageName(part)},
		Layers: []images.Layer{{{Path: path, Source: filepath.Join(c.bed.Bin(), part)}}},
	}
}

// debianImage returns an image with glibc and with the main programs of unpacked Debian packages.
func (c cluster) debianImage(name string, packages ...string) images.Image {
	c.Helper()
	cache, err := testbed.CacheDir()
	c.must(err)
	var programs []images.File
	for _, pkg := range packages {
		path := "/usr/bin/" + pkg
		programs = append(programs, images.File{Path: path, Source: filepath.Join(cache, "debian", pkg, path)})
	}
	image, err := images.WithGlibc(c.Context(), cache, imageName(name), programs...)
	c.must(err)
	return image
}

func imageName(name string) string { return "registry.test/" + name + ":" + imageTag }

// archive writes images to a file, and returns its path.
func (c cluster) archive(all ...images.Image) string {
	c.Helper()
	file := filepath.Join(c.TempDir(), "images.tar")
	c.must(images.WriteFile(file, all...))
	return file
}

func (c cluster) importImage(image images.Image, hosts ...*testbed.Host) {
	c.Helper()
	archive := c.archive(image)
	for _, host := range hosts {
		c.must(host.ImportImages(c.Context(), archive))
	}
}
