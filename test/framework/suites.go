// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// A Suite is a group of end-to-end tests that make e2e runs and reports as one.
type Suite struct {
	// Name is the suite's directory in test/e2e, unless Dirs is set.
	Name string
	// Dirs are the packages of a suite that does not use [Main], relative to the repository.
	Dirs []string
	// Parallel is how many of its tests run at the same time. They mostly wait, so it exceeds the number of CPUs.
	Parallel int
	// Alone means that no other suite runs meanwhile, unless only the required tests run. Only such a suite may have an upper limit on
	// elapsed time.
	Alone bool
	// OwnTarget means that only make e2e-NAME provides its parts, so it runs only if it is named.
	OwnTarget bool
	// Artifacts are all that its tests use.
	Artifacts []*Artifact
}

// Suites returns all suites. Of those that share the machine, the ones with long waits come first, so that others can use the CPUs meanwhile.
func Suites() []Suite {
	basic := func(more ...*Artifact) []*Artifact { return append(more, TomboloBinary, hostImages) }
	helm := func(more ...*Artifact) []*Artifact { return basic(append(more, TomboloImage, NetprobeBinary)...) }
	last := releases[LastRelease]
	return []Suite{
		{Name: "load", Parallel: 1, Alone: true, Artifacts: helm(NextTomboloImage)},
		{Name: "failover", Parallel: 6, Alone: true, Artifacts: helm(kubectlPlugin)},
		{Name: "brokenhost", Parallel: 3, Alone: true, Artifacts: helm(kubectlPlugin, last, releases["0.8"])},
		{Name: "release", Parallel: 4, Alone: true, Artifacts: helm(kubectlPlugin, last)},
		{Name: "cilium", Parallel: 1, Alone: true, OwnTarget: true, Artifacts: helm(kubectlPlugin)},
		{Name: "timing", Parallel: 8, Alone: true, Artifacts: basic(NetprobeBinary)},
		{Name: "testbed", Alone: true, Dirs: []string{"test/testbed", "test/nodes", "test/fakecri", "test/vm"}},
		// Its tests need all CPUs after a quiet start, during which another suite would start.
		{Name: "autoscale", Parallel: 8, Alone: true, Artifacts: helm(kubectlPlugin, last)},
		{Name: "plugins", Parallel: 5, Artifacts: basic(pluginImages)},
		{Name: "pool", Parallel: 6, Artifacts: helm(kubectlPlugin)},
		{Name: "install", Parallel: 6, Artifacts: helm(kubectlPlugin)},
		{Name: "network", Parallel: 5, Artifacts: helm(kubectlPlugin, SockprobeBinary)},
		{Name: "link", Parallel: 6, Artifacts: helm(ExampleBinary)},
		{Name: "host", Parallel: 6, Artifacts: basic(TomboloImage, NextTomboloImage, kubectlPlugin, last, releases["0.10"])},
		{Name: "upgrade", Parallel: 5, Artifacts: helm(kubectlPlugin, pluginImages, last, releases["0.8"])},
		{Name: "clusters", Parallel: 2, Artifacts: basic(TomboloImage, kubectlPlugin, ControlPlaneImages, KubeProxyImage, KonnectivityImage)},
		{Name: "pod", Parallel: 5, Artifacts: basic()},
	}
}

// SuiteNamed returns one of [Suites].
func SuiteNamed(name string) (Suite, error) {
	var known []string
	for _, suite := range Suites() {
		if suite.Name == name {
			return suite, nil
		}
		known = append(known, suite.Name)
	}
	return Suite{}, fmt.Errorf("there is no suite %q: test/framework/suites.go has %s", name, strings.Join(known, ", "))
}

// Packages returns the directories of the suite's packages, relative to the repository.
func (s Suite) Packages() []string {
	if s.Dirs != nil {
		return s.Dirs
	}
	return []string{"test/e2e/" + s.Name}
}

// RequiredTests returns the tests that make e2e runs: those in the suite's required.txt, if it has one.
func (s Suite) RequiredTests() ([]string, error) {
	text, err := os.ReadFile(repo.Path("test/e2e", s.Name, "required.txt"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return listedTests(string(text)), err
}

// listedTests parses a list with one name per line, in which # starts a comment.
func listedTests(text string) (names []string) {
	for line := range strings.Lines(text) {
		name, _, _ := strings.Cut(line, "#")
		names = append(names, strings.Fields(name)...)
	}
	return names
}
