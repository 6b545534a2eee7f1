// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

func (c cluster) requireEnv(variable string) string {
	c.Helper()
	value := os.Getenv(variable)
	if value == "" {
		c.Fatalf("%s is not set: run make e2e-addons", variable)
	}
	return value
}

func (c cluster) binary() string { return c.requireEnv("TOMBOLO_E2E_BINARY") }

func (c cluster) cacheDir() string {
	c.Helper()
	dir, err := testbed.CacheDir()
	c.must(err)
	return dir
}

// condaProgram returns the path of a program in its conda environment.
func (c cluster) condaProgram(name string) string {
	c.Helper()
	path, err := filepath.EvalSymlinks(filepath.Join(c.requireEnv("TOMBOLO_E2E_PREBUILT"), name))
	if err != nil {
		c.Fatalf("finding %s: %v; make e2e-addons needs micromamba to fetch it", name, err)
	}
	return path
}

// debianProgram returns the path of the main program of an unpacked package.
func (c cluster) debianProgram(name string) string {
	return filepath.Join(c.cacheDir(), "debian", name, "usr/bin", name)
}

// sources returns the directory of a part's pinned module. The last element of the module's path is the part's name.
func (c cluster) sources(path string) string {
	c.Helper()
	out, err := c.bed.Command(c.Context(), "go", "-C", "../../tools/parts/"+filepath.Base(path), "mod", "download", "-json", path).Output()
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

// glibcImage returns an image with glibc and with local programs on its PATH.
func (c cluster) glibcImage(name string, programs ...string) images.Image {
	c.Helper()
	var files []images.File
	for _, program := range programs {
		files = append(files, images.File{Path: "/usr/bin/" + filepath.Base(program), Source: program})
	}
	image, err := images.WithGlibc(c.Context(), c.cacheDir(), imageName(name), files...)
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
