// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestHelmUpgradesHosts follows docs/host-upgrades.md with the chart's RBAC, for a release with a pool of two hosts and a tls:// node.
func TestHelmUpgradesHosts(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	const pool, nextVersion = "fleet", "e2e-next"
	e := require(t)
	from := e.ownSite(t, "boatyard")
	must(t, e.importImageAs(t, from, nextVersion))
	p, k := installHelmPool(t, from, pool), on(t, from)

	single := e.newSite("cutter")
	single.closeAfter(t)
	must(t, single.startMachine(t.Context()))
	must(t, single.hostProc.Kill())
	allowUpgrades(t, single)
	must(t, single.startHost())
	secret, link := linkValues(t, single)
	p.kubectl(append([]string{"create", "secret", "generic", linkSecret}, secret...)...)
	values := filepath.Join(t.TempDir(), "values.yaml")
	must(t, os.WriteFile(values, []byte("nodes:\n  - name: "+single.name+"\n"+link), 0o600))
	t.Cleanup(func() { _, _ = e.cluster.Kubectl(context.WithoutCancel(t.Context()), "delete", "node", single.name) })
	p.Values, p.Set = append(p.Values, values), append(p.Set, "pools[0].size=2", "pools[0].releaseAfter=10m", "hostUpgrades.soakTime=20s")
	helmUpgrade := func(set string) {
		p.helm("upgrade", append(p.Args(), "--set", set, "--wait", "--timeout", helmTimeout)...)
	}
	helmUpgrade("hostUpgrades.maxParallel=0")

	// The first host reverts every binary, because its trial ends before a node confirms anything.
	bad, held := p.boot("vm-bad"), p.boot("vm-held")
	allowUpgrades(t, bad, "--upgrade-timeout=8s")
	allowUpgrades(t, held)
	badNode, heldNode := pool+"-0", pool+"-1"
	must(t, p.join(bad))
	awaitUpgradeState(k, badNode, upgrade.Waiting, "paused")
	must(t, p.join(held))
	awaitUpgradeState(k, heldNode, upgrade.Waiting, "paused")
	awaitUpgradeState(k, single.name, upgrade.Waiting, "paused")
	original := nodeAnnotation(k, heldNode, upgrade.AnnotationVersion)
	if original == "" || original == imageVersion {
		t.Fatalf("before the upgrade, the host's version is %q", original)
	}
	onBad := &tester{T: t, site: bad, namespace: k.namespace}
	pod := onBad.hold(k.create(pinnedPod(k, "kept", badNode)))
	peak := countUpgrades(t, bad, held, single)

	k.kubectl("annotate", "node", heldNode, single.name, upgrade.AnnotationHold+"=true")
	awaitUpgradeState(k, heldNode, upgrade.Held, "")
	awaitUpgradeState(k, single.name, upgrade.Held, "")
	helmUpgrade("hostUpgrades.maxParallel=1")
	awaitUpgradeState(k, badNode, upgrade.Failed, "did not confirm the new binary")
	eventually(t, usual, "the event of the failure", func() error {
		if k.kubectl("get", "events", "-A", "-o", "name", "--field-selector=reason=HostUpgradeFailed,involvedObject.name="+badNode) == "" {
			return errNotYet
		}
		return nil
	})
	helmUpgrade("hostUpgrades.maxParallel=2") // keeps the failure
	k.kubectl("annotate", "node", single.name, upgrade.AnnotationHold+"-")
	awaitUpgradeState(k, single.name, upgrade.Stopped, "The upgrade of "+badNode)

	must(t, bad.hostProc.Kill())
	bad.hostArgs = []string{"--allow-upgrades"}
	must(t, bad.startHost())
	k.kubectl("annotate", "node", single.name, badNode, upgrade.AnnotationHold+"=true")
	awaitUpgradeState(k, single.name, upgrade.Held, "")
	helmUpgrade("image.tag=" + nextVersion)
	k.kubectl("annotate", "node", badNode, upgrade.AnnotationHold+"-")
	interruptTransfer(t, bad)
	awaitHostVersion(k, nextVersion, badNode)
	if log, err := os.ReadFile(bad.hostProc.LogFile()); !regexp.MustCompile(`Receiving a new binary.* offset=[1-9]`).Match(log) {
		t.Errorf("the transfer did not continue where it was interrupted: %v", err)
	}

	// The first host dies during its soak, and the other hosts wait for it.
	must(t, bad.hostProc.Kill())
	k.kubectl("annotate", "node", single.name, upgrade.AnnotationHold+"-")
	awaitUpgradeState(k, single.name, upgrade.Waiting, "the upgraded host of "+badNode)
	must(t, bad.startHost())
	awaitUpgradeState(k, single.name, upgrade.Waiting, "has been healthy")

	// It then stays away, so the next host becomes the canary.
	must(t, bad.hostProc.Kill())
	awaitHostVersion(k, nextVersion, single.name)
	awaitUpgradeState(k, badNode, upgrade.Failed, "missing")
	must(t, bad.startHost())
	awaitUpgradeState(k, badNode, upgrade.Current, "")
	awaitUpgradeState(k, heldNode, upgrade.Held, "")
	if version := nodeAnnotation(k, heldNode, upgrade.AnnotationVersion); version != original {
		t.Errorf("the held host has the version %q, want %q", version, original)
	}

	p.helm("rollback", p.Name, "3", "--namespace", p.Namespace, "--wait", "--timeout", helmTimeout)
	k.kubectl("annotate", "node", heldNode, upgrade.AnnotationHold+"-")
	awaitHostVersion(k, imageVersion, badNode, heldNode, single.name)
	if hosts := peak(); hosts != 1 {
		t.Errorf("%d hosts had a new binary at once, want 1", hosts)
	}
	onBad.requireUnchanged(pod)
}

// allowUpgrades gives a host its own copy of the binary, and its owner's consent.
func allowUpgrades(t *testing.T, s *site, args ...string) {
	t.Helper()
	s.hostBinary, s.hostArgs = filepath.Join(s.host.Dir(), "bin", "tombolo"), append(args, "--allow-upgrades")
	_, err := s.host.Exec(t.Context(), "install", "-D", s.env.binary, s.hostBinary)
	must(t, err)
}

// interruptTransfer restarts a host once it has received a part of a binary.
func interruptTransfer(t *testing.T, s *site) {
	t.Helper()
	eventually(t, usual, "a part of the binary on "+s.name, func() error {
		files, _ := filepath.Glob(filepath.Join(filepath.Dir(s.hostBinary), ".tombolo.upgrade", "partial-*"))
		for _, file := range files {
			if info, err := os.Stat(file); err == nil && info.Size() > 1<<20 {
				return nil
			}
		}
		return errNotYet
	})
	must(t, s.hostProc.Kill())
	must(t, s.startHost())
}

// countUpgrades samples how many of the hosts have an unconfirmed binary on disk. The result stops that and returns the maximum.
func countUpgrades(t *testing.T, hosts ...*site) func() int {
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan int, 1)
	go func() {
		peak := 0
		for ; ctx.Err() == nil; time.Sleep(pollInterval) {
			peak = max(peak, len(slices.DeleteFunc(slices.Clone(hosts), func(s *site) bool {
				_, err := os.Stat(filepath.Join(filepath.Dir(s.hostBinary), ".tombolo.upgrade", "tombolo"))
				return err != nil
			})))
		}
		result <- peak
	}()
	return func() int { cancel(); return <-result }
}

// nodeAnnotation returns "" if the Node does not exist yet.
func nodeAnnotation(k *tester, name, key string) string {
	k.Helper()
	node, err := k.client().CoreV1().Nodes().Get(k.Context(), name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return ""
	}
	must(k.T, err)
	return node.Annotations[key]
}

func awaitUpgradeState(k *tester, node string, want upgrade.State, part string) {
	k.Helper()
	eventually(k.T, usual, fmt.Sprintf("the state %s of %s", want, node), func() error {
		state, message := nodeAnnotation(k, node, upgrade.AnnotationState), nodeAnnotation(k, node, upgrade.AnnotationMessage)
		if state != string(want) || !strings.Contains(message, part) {
			return fmt.Errorf("it is %s: %s", state, message)
		}
		return nil
	})
}

// awaitHostVersion waits until the hosts of the nodes have installed a version.
func awaitHostVersion(k *tester, want string, nodes ...string) {
	k.Helper()
	for _, node := range nodes {
		eventually(k.T, 2*usual, "the version "+want+" on "+node, func() error {
			if version := nodeAnnotation(k, node, upgrade.AnnotationVersion); version != want {
				return fmt.Errorf("it is %s: %s", version, nodeAnnotation(k, node, upgrade.AnnotationMessage))
			}
			return nil
		})
		awaitUpgradeState(k, node, upgrade.Current, "")
	}
}
