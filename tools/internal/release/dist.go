// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
)

// Dist writes the files of a release to dir, which must not exist. downloads is the URL below which they will be served. The
// checksums are written last, so a directory without them is incomplete.
func (r *Release) Dist(ctx context.Context, dir, downloads string) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	built, err := r.buildImage(ctx)
	if err != nil {
		return err
	}
	if err := image.Write(built.index, r.Repository.Tag(r.Stamp.Tag()).String(), filepath.Join(dir, "tombolo-image.tar")); err != nil {
		return err
	}
	if _, err := r.packageChart(ctx, built, dir); err != nil {
		return err
	}
	files, err := r.pluginFiles(ctx, built.licenses, strings.TrimRight(downloads, "/"))
	if err != nil {
		return err
	}
	maps.Copy(files, built.licenses)
	for arch, program := range built.programs {
		name := "tombolo-linux-" + arch
		if err := os.WriteFile(filepath.Join(dir, name), program, 0o755); err != nil {
			return err
		}
		if files[name+".cdx.json"], err = image.SBOM(program, r.Stamp.Version, r.Stamp.Created); err != nil {
			return err
		}
	}
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			return err
		}
	}
	return writeChecksums(dir)
}

// writeChecksums lists the files of dir in the format of sha256sum.
func writeChecksums(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var list []byte
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return err
		}
		list = fmt.Appendf(list, "%x  %s\n", sha256.Sum256(data), e.Name())
	}
	return os.WriteFile(filepath.Join(dir, "SHA256SUMS"), list, 0o644)
}
