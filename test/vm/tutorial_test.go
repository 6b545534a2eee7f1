// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/test/docs"
)

// TestTutorial runs the shell blocks of docs/tutorial.md as written and in their order, with a machine that has no containerd.
func TestTutorial(t *testing.T) {
	s := startSite(t)
	registered, err := docs.RunBy(repository, "TestTutorial")
	must(s.T, err)
	before, transcript := s.inventory(), ""
	for _, block := range slices.SortedFunc(maps.Values(registered), func(a, b docs.Block) int { return a.Line - b.Line }) {
		transcript += s.do(block.Text) + "\n"
	}
	for _, promised := range []string{
		`(?m) edge-0 +Ready$`,
		`(?m)^backend-\S+ +1/1 +Running .* worker `,
		`(?m)^web-\S+ +1/1 +Running .* edge-0 `,
		`Hello from backend-`,
		`"GET / HTTP/1.1" 200 .*"Wget"`,
	} {
		if !regexp.MustCompile(promised).MatchString(transcript) {
			s.Errorf("no output matches %s", promised)
		}
	}
	if nodes := s.do("kubectl get nodes --output name"); nodes != "node/worker" {
		s.Errorf("the cluster has the Nodes %q after the cleanup", nodes)
	}
	s.requireInventory(before, ofContainerdPackage()...)
}
