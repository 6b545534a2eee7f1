// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package debian

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
)

// UnpackSeries extracts into root the newest version of a package that starts with one of the prefixes in series. It needs root
// privileges only if the package lists are missing or stale.
func UnpackSeries(ctx context.Context, name string, series []string, root string, out io.Writer) error {
	return unpackOnce(ctx, root, out, func(dir string) error {
		table, err := exec.CommandContext(ctx, "apt-cache", "madison", name).Output()
		if err != nil {
			return fmt.Errorf("listing the versions of %s: %w", name, err)
		}
		version := newestInSeries(string(table), series)
		if version == "" {
			return errors.New("the package lists have no such version")
		}
		return aptGet(ctx, dir, out, "download", name+"="+version)
	})
}

// newestInSeries selects a version from the output of apt-cache madison, which lists the newest first. It returns "" if none matches.
func newestInSeries(table string, series []string) string {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line) // NAME | VERSION | ARCHIVE... Packages
		if len(fields) < 3 || fields[len(fields)-1] != "Packages" {
			continue
		}
		for _, prefix := range series {
			if strings.HasPrefix(fields[2], prefix) {
				return fields[2]
			}
		}
	}
	return ""
}
