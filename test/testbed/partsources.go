// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// PartSources returns the directory of a Go module, at the version that a folder of tools/parts pins.
func (c *Cluster) PartSources(ctx context.Context, folder, module string) (string, error) {
	out, err := c.Command(ctx, "go", "-C", repo.Path("tools", "parts", folder), "mod", "download", "-json", module).Output()
	if err != nil {
		return "", fmt.Errorf("downloading %s: %w\n%s", module, err, out)
	}
	var download struct{ Dir string }
	if err := json.Unmarshal(out, &download); err != nil {
		return "", fmt.Errorf("finding the sources of %s: %w", module, err)
	}
	return download.Dir, nil
}
