// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

func TestEmptyFileKeepsOnlyItsOwnStaticPod(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	dir := t.TempDir()
	s := require(t).newSite("stray")
	s.nodeArgs = []string{"--pod-manifest-path", dir}
	s.startFor(t)
	k := on(t, s)
	write := func(file string, text []byte) { must(t, os.WriteFile(filepath.Join(dir, file), text, 0o600)) }
	write("a.json", staticManifest(k, "removed", "one"))
	write("b.json", staticManifest(k, "truncated", "one"))
	removed, truncated := awaitMirror(k, "removed", ""), awaitMirror(k, "truncated", "")
	k.awaitLines("removed-one", 1)
	k.awaitLines("truncated-one", 1)

	k.killNode(t)
	must(t, os.Remove(filepath.Join(dir, "a.json")))
	write("b.json", nil)
	write("stray.yaml", nil)
	k.restartNode(t)
	k.awaitMark("removed-term")
	awaitNoMirror(k, removed)

	write("b.json", staticManifest(k, "truncated", "one"))
	requireStaticPodUnchanged(k, truncated, "one")
}
