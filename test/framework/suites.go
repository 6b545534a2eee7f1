// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strings"
)

// A Suite is a group of end-to-end tests that make e2e runs and reports as one.
type Suite struct {
	// Name is the suite's directory in test/e2e, unless Dirs is set.
	Name string
	// Dirs are the packages of a suite that does not use [Main], relative to the repository.
	Dirs []string
	// Parallel is how many of its tests run at the same time. They mostly wait, so it exceeds the number of CPUs.
	Parallel int
	// Alone means that no other suite runs meanwhile. Only such a suite may have an upper limit on elapsed time.
	Alone bool
	// Heavy means that its long tests need all CPUs after a quiet start, so it runs alone unless -short is set.
	Heavy bool
	// Long means that all of its tests are long, so -short leaves the suite out.
	Long bool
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
		{Name: "load", Parallel: 1, Alone: true, Long: true, Artifacts: helm()},
		{Name: "failover", Parallel: 6, Alone: true, Long: true, Artifacts: helm(kubectlPlugin)},
		{Name: "brokenhost", Parallel: 3, Alone: true, Long: true, Artifacts: helm(kubectlPlugin, last, releases["0.8"])},
		{Name: "release", Parallel: 4, Alone: true, Long: true, Artifacts: helm(kubectlPlugin, last)},
		{Name: "cilium", Parallel: 1, Alone: true, Long: true, OwnTarget: true, Artifacts: helm(kubectlPlugin)},
		{Name: "timing", Parallel: 8, Alone: true, Artifacts: basic(NetprobeBinary)},
		{Name: "testbed", Alone: true, Dirs: []string{"test/testbed", "test/nodes", "test/fakecri", "test/vm"}},
		{Name: "autoscale", Parallel: 8, Heavy: true, Artifacts: helm(kubectlPlugin, last)},
		{Name: "plugins", Parallel: 5, Long: true, Artifacts: basic(pluginImages)},
		{Name: "pool", Parallel: 6, Artifacts: helm(kubectlPlugin)},
		{Name: "install", Parallel: 6, Artifacts: helm(kubectlPlugin)},
		{Name: "network", Parallel: 5, Artifacts: helm(kubectlPlugin, SockprobeBinary, NextTomboloImage)},
		{Name: "link", Parallel: 6, Artifacts: helm(SkewedBinary, ExampleBinary)},
		{Name: "host", Parallel: 6, Artifacts: basic(TomboloImage, NextTomboloImage, kubectlPlugin, last, releases["0.10"])},
		{Name: "upgrade", Parallel: 5, Artifacts: helm(kubectlPlugin, pluginImages, last, releases["0.8"])},
		{Name: "clusters", Parallel: 2, Long: true, Artifacts: basic(TomboloImage, kubectlPlugin, ControlPlaneImages, KubeProxyImage, KonnectivityImage)},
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
