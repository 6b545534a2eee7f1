// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
)

const plugin = "kubectl-tombolo"

var pluginPlatforms = []struct{ os, arch string }{
	{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"},
}

const krewHeader = `apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: tombolo
spec:
  version: v%s
  homepage: https://github.com/tombolo-dev/tombolo
  shortDescription: Add Linux machines as nodes over SSH
  description: |
    Adds Linux machines to a Tombolo pool over SSH, drains and removes their
    nodes, and manages the pool's join tokens.
  caveats: |
    The cluster needs a Tombolo pool. "kubectl tombolo add" needs ssh on the PATH.
  platforms:
`

const krewPlatform = `    - selector:
        matchLabels:
          os: %s
          arch: %s
      uri: %s
      sha256: "%x"
      bin: %s
`

// pluginFiles returns the plugin's archives and the krew manifest, by file name. The archives will be served below downloads.
func (r *Release) pluginFiles(ctx context.Context, licenses image.Licenses, downloads string) (map[string][]byte, error) {
	files := map[string][]byte{}
	manifest := fmt.Appendf(nil, krewHeader, bare(r.Stamp.Version))
	for _, p := range pluginPlatforms {
		program, err := r.compile(ctx, plugin, p.os, p.arch)
		if err != nil {
			return nil, err
		}
		binary, suffix, pack := plugin, ".tar.gz", packTar
		if p.os == "windows" {
			binary, suffix, pack = plugin+".exe", ".zip", packZip
		}
		entries := []entry{
			{binary, 0o755, program},
			{image.License, 0o644, licenses[image.License]},
			{image.ThirdPartyLicenses, 0o644, licenses[image.ThirdPartyLicenses]},
		}
		var archive bytes.Buffer
		if err := pack(&archive, entries, r.Stamp.Created.UTC()); err != nil {
			return nil, fmt.Errorf("archiving the plugin for %s/%s: %w", p.os, p.arch, err)
		}
		name := plugin + "-" + p.os + "-" + p.arch + suffix
		files[name] = archive.Bytes()
		manifest = fmt.Appendf(manifest, krewPlatform, p.os, p.arch, downloads+"/"+name, sha256.Sum256(files[name]), binary)
	}
	files["tombolo.yaml"] = manifest // krew requires the plugin's name
	return files, nil
}

// entry is a file in an archive.
type entry struct {
	name string
	mode fs.FileMode
	data []byte
}

func packTar(out io.Writer, entries []entry, modified time.Time) error {
	compressed := gzip.NewWriter(out)
	w := tar.NewWriter(compressed)
	for _, e := range entries {
		if err := w.WriteHeader(&tar.Header{Name: e.name, Mode: int64(e.mode), Size: int64(len(e.data)), ModTime: modified}); err != nil {
			return err
		}
		if _, err := w.Write(e.data); err != nil {
			return err
		}
	}
	return errors.Join(w.Close(), compressed.Close())
}

func packZip(out io.Writer, entries []entry, modified time.Time) error {
	w := zip.NewWriter(out)
	for _, e := range entries {
		header := &zip.FileHeader{Name: e.name, Method: zip.Deflate, Modified: modified}
		header.SetMode(e.mode)
		file, err := w.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := file.Write(e.data); err != nil {
			return err
		}
	}
	return w.Close()
}
