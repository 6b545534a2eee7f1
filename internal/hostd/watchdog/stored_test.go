// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredTestSandboxIsSelected(t *testing.T) {
	stored.Each(t, "images", "0.8", func(f *stored.Fixture) {
		rootDir := "/tmp/tombolo-capture-" + f.Version + "/hosts/images/tombolo"
		f.Equal("the labels", f.Sandboxes[0].GetLabels(), map[string]string{LabelTestSandbox: rootDir})
	})
}
