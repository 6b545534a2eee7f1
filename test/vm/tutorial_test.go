// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/docs"
)

// edgeNode is the first Node of the pool in the README and the tutorial.
const edgeNode = "edge-0"

// TestTutorial runs the shell blocks of docs/tutorial.md as written and in their order, with a machine that has no containerd. Before
// the cleanup, the machine upgrades itself.
func TestTutorial(t *testing.T) {
	for _, arch := range []string{"amd64", "arm64"} {
		t.Run(arch, func(t *testing.T) { startSite(t, arch).followTutorial(arch) })
	}
}

func (s *site) followTutorial(arch string) {
	registered, err := docs.RunBy(repository, "TestTutorial")
	must(s.T, err)
	before, transcript := s.inventory(), ""
	blocks := slices.SortedFunc(maps.Values(registered), func(a, b docs.Block) int { return a.Line - b.Line })
	steps, cleanup := blocks[:len(blocks)-1], blocks[len(blocks)-1]
	for _, block := range steps {
		transcript += s.runOnWorkstation(block.Text) + "\n"
	}
	for _, promised := range []string{
		`(?m) edge-0 +Ready$`,
		`(?m)^backend-\S+ +1/1 +Running .* worker `,
		`(?m)^web-\S+ +1/1 +Running .* edge-0 `,
		`Hello from backend-`,
		`"GET / HTTP/1.1" 200 .*"Wget"`,
	} {
		if !regexp.MustCompile(promised).MatchString(transcript) {
			s.Errorf("the tutorial's commands printed nothing that matches %s", promised)
		}
	}
	reported := s.runOnWorkstation("kubectl get node " + edgeNode + " --output jsonpath={.status.nodeInfo.architecture}")
	if reported != arch {
		s.Errorf("the Node has the architecture %s, want %s", reported, arch)
	}
	s.requireSelfUpgrade()
	s.runOnWorkstation(cleanup.Text)
	if nodes := s.runOnWorkstation("kubectl get nodes --output name"); nodes != "node/worker" {
		s.Errorf("the cluster has the Nodes %q after the cleanup, want only node/worker", nodes)
	}
	s.requireInventory(before, ofContainerdPackage()...)
}

// requireSelfUpgrade upgrades the Helm release, and checks that the host follows it while the web server keeps running.
func (s *site) requireSelfUpgrade() {
	const webServer = "pgrep --oldest nginx"
	before := s.runOnMachine(webServer)
	s.runOnWorkstation(fmt.Sprintf("make publish REGISTRY=%s/team VERSION=%s", ownRegistry, laterVersion))
	s.runOnWorkstation(fmt.Sprintf("helm upgrade tombolo oci://%s/team/charts/tombolo --version %s "+
		"--namespace tombolo --wait --reset-then-reuse-values > /dev/null",
		ownRegistry, laterVersion))
	s.awaitWithNode("the host has upgraded itself", func() error { return s.checkUpgrade(upgrade.Current, laterVersion) })
	installed := s.runOnMachine(installedBinary + " version")
	if !strings.Contains(installed, laterVersion) {
		s.Errorf("the installed binary is %s, want version %s", installed, laterVersion)
	}
	ip := s.runOnWorkstation("kubectl --namespace tutorial get service web --output jsonpath={.spec.clusterIP}")
	s.awaitWithNode("the web server reaches its backend", func() error {
		out, err := s.worker.Exec(s.Context(), "timeout", "20", "busybox", "wget", "-qO-", "http://"+ip)
		if err == nil && !strings.Contains(out, "Hello from backend-") {
			err = fmt.Errorf("the web server responds with %q, want a greeting from a backend", out)
		}
		return err
	})
	after := s.runOnMachine(webServer)
	if after != before {
		s.Errorf("the web server has PID %s after the upgrade, want %s as before", after, before)
	}
}

// checkUpgrade returns an error unless edgeNode reports the state and the host version. An empty value matches all.
func (s *site) checkUpgrade(state upgrade.State, version string) error {
	node, err := s.cluster.Client().CoreV1().Nodes().Get(s.Context(), edgeNode, metav1.GetOptions{})
	if err != nil {
		return err
	}
	gotState, gotVersion := node.Annotations[upgrade.AnnotationState], node.Annotations[upgrade.AnnotationVersion]
	if !strings.Contains(gotState, string(state)) || !strings.Contains(gotVersion, version) {
		return fmt.Errorf("the host has version %s and the upgrade state %s (%s), want %s and %s",
			gotVersion, gotState, node.Annotations[upgrade.AnnotationMessage], version, state)
	}
	return nil
}
