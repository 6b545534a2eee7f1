// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/tombolo-dev/tombolo/tools/internal/image"
)

// packageChart writes the chart's package to dir, with the image's digest as a default value, and returns its path.
func (r *Release) packageChart(ctx context.Context, built builtImage, dir string) (string, error) {
	work, err := os.MkdirTemp("", "tombolo-chart-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	if err := os.CopyFS(work, os.DirFS(filepath.Join(r.Source, "charts", "tombolo"))); err != nil {
		return "", fmt.Errorf("copying the chart: %w", err)
	}
	// The chart contains no third-party code, so it needs only Tombolo's license.
	if err := os.WriteFile(filepath.Join(work, image.License), built.licenses[image.License], 0o644); err != nil {
		return "", err
	}
	file := filepath.Join(work, "values.yaml")
	values, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	pinned, err := setImage(string(values), map[string]string{
		"registry":   r.host(),
		"repository": r.Repository.RepositoryStr(),
		"digest":     built.digest.String(),
	})
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(file, []byte(pinned), 0o644); err != nil {
		return "", err
	}
	// Helm copies the files' times into the package.
	if err := filepath.WalkDir(work, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chtimes(path, r.Stamp.Created, r.Stamp.Created) //nolint:gosec // the directory is private
	}); err != nil {
		return "", err
	}
	version := bare(r.Stamp.Version)
	_, err = helm(ctx, "package", work, "--version", version, "--app-version", r.Stamp.Tag(), "--destination", dir)
	return filepath.Join(dir, "tombolo-"+version+".tgz"), err
}

// imageBlock matches the top-level key image of values.yaml with its indented lines.
var imageBlock = regexp.MustCompile(`(?m)^image:\n(?:  .*\n)+`)

// setImage changes fields of image in values.yaml. It edits the text, so that helm show values keeps the comments and the layout.
func setImage(values string, fields map[string]string) (string, error) {
	before := imageBlock.FindString(values)
	after := before
	for key, value := range fields {
		line := regexp.MustCompile(`(?m)^  ` + key + `: .*$`)
		if !line.MatchString(after) {
			return "", fmt.Errorf("the chart's values.yaml has no line for image.%s", key)
		}
		after = line.ReplaceAllLiteralString(after, "  "+key+": "+strconv.Quote(value))
	}
	return strings.Replace(values, before, after, 1), nil
}

// helm runs Helm and returns its output.
func helm(ctx context.Context, args ...string) (string, error) {
	text, err := exec.CommandContext(ctx, "helm", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("running helm %s: %w\n%s", args[0], err, text)
	}
	return string(text), nil
}
