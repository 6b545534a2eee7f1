// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestFirstHour runs the shell blocks of the installation guides as written, starting with a fresh cluster and host, and logs how
// long the manual installation took.
func TestFirstHour(t *testing.T) {
	t.Parallel()
	testbed.RequireE2E(t)
	g := newGuide(t, "TestFirstHour")
	documents := []struct {
		name   string
		follow func(*guide)
	}{
		{manualGuide, firstHour},
		{checkGuide, checkedUnderPolicy},
		{reverseGuide, behindNAT},
		{sshGuide, overSSH},
		{helmGuide, withHelm},
	}
	followed := 0
	for _, document := range documents {
		t.Run(document.name, func(t *testing.T) {
			followed++
			g := g.subtest(t)
			g.open(document.name)
			document.follow(g)
		})
	}
	if followed < len(documents) || t.Failed() {
		return // only some subtests were selected, or one failed
	}
	for _, b := range g.left {
		t.Errorf("%s: %q was not run", b.Name(), b.First())
	}
}

// firstHour runs the manual installation, whose node process is outside the cluster.
func firstHour(g *guide) {
	began := time.Now()
	g.build()
	g.Logf("1. Build: %.1f s", time.Since(began).Seconds())

	g.run(g.workstation, g.block(namedNodes, "tombolo pki init"))
	keys := g.workstation.file("tombolo-pki")
	g.carry(g.edge, filepath.Join(keys, "ca.crt"), filepath.Join(keys, "host-edge-1.crt"), filepath.Join(keys, "host-edge-1.key"))
	startHost := g.block(namedNodes, "tombolo host --tls-cert-file")
	host := g.start(g.edge, "tombolo-host", startHost)
	g.run(g.workstation, g.block(namedNodes, "umask 077"))
	g.carry(g.workstation, filepath.Join(keys, "ca.crt"), filepath.Join(keys, "node-edge-1.crt"), filepath.Join(keys, "node-edge-1.key"))
	startNode := g.block(namedNodes, "tombolo node --name edge-1 --bootstrap-kubeconfig bootstrap.kubeconfig --cert-dir")
	g.startNode(startNode)
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
	g.requireOutputInOrder(g.run(g.workstation, "kubectl get nodes -o wide\n"), edgeName, "Ready", workstationAddress, "containerd://2.")
	g.Logf("until the node was Ready: %.1f s", time.Since(began).Seconds())

	g.requireOutputInOrder(g.typed(g.workstation, g.block(namedNodes, "kubectl create -f -"), "echo This is $(hostname).\nexit\n"), "condition met", "This is hello.", "up")
	was := g.hello()
	g.Logf("until the pod was seen from inside: %.1f s", time.Since(began).Seconds())

	framework.Must(g.T, g.node.NodeProcess.Kill())
	g.node.NodeProcess = g.start(g.workstation, "tombolo-node", startNode)
	g.node.AwaitNodeLog(g.T, "Link is up")
	framework.Must(g.T, host.Kill())
	framework.AwaitLinkDown(g.T, g.node)
	g.start(g.edge, "tombolo-host", startHost)
	framework.Must(g.T, g.node.AwaitNodeReady(g.Context()))
	if now := g.hello(); now != was {
		g.Errorf("the pod is %+v, was %+v", now, was)
	}
	end := g.run(g.workstation, g.block(namedNodes, "kubectl get pod hello"))
	if !regexp.MustCompile(`hello +1/1 +Running +0 `).MatchString(end) {
		g.Errorf("the pod is not as it was")
	}
	g.requireOutputInOrder(end, "up\n", "saving\n", "bye\n")
	g.Logf("THE FIRST HOUR TOOK %.1f s", time.Since(began).Seconds())
}

// build builds the binary in the repository, and copies it to both places.
func (g *guide) build() {
	g.Helper()
	block := g.block(namedNodes, "make build")
	cmd := exec.CommandContext(g.Context(), "bash", "-euc", block)
	cmd.Dir = repo.Path()
	g.finish(cmd, block)
	for _, p := range []*place{g.edge, g.workstation} {
		g.put(repo.Path("bin/tombolo"), filepath.Join(p.binDir(), "tombolo"))
	}
}

// requireOutputInOrder fails the test unless an output contains each of the texts, in this order.
func (g *guide) requireOutputInOrder(output string, texts ...string) {
	g.Helper()
	rest := output
	for _, text := range texts {
		_, after, found := strings.Cut(rest, text)
		if !found {
			g.Errorf("there is no %q where it was expected in:\n%s", text, output)
			return
		}
		rest = after
	}
}

// helloPod returns the properties of the pod hello that must not change.
type helloPod struct {
	uid, container string
	restarts       int32
}

// hello waits until the pod is Ready.
func (g *guide) hello() (out helloPod) {
	g.Helper()
	poll.Eventually(g.T, framework.Timeout, "pod hello is Ready", func() error {
		pod, err := g.cluster.Client().CoreV1().Pods(v1.NamespaceDefault).Get(g.Context(), "hello", metav1.GetOptions{})
		if err != nil {
			return err
		}
		if err := framework.PodReady(pod); err != nil {
			return err
		}
		status := pod.Status.ContainerStatuses[0]
		out = helloPod{uid: string(pod.UID), container: status.ContainerID, restarts: status.RestartCount}
		return nil
	})
	return out
}
