// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os/exec"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestHostUpgradeSurvivesPowerCuts cuts the power three times while the new binary is on probation. Release 0.4, which supervises
// the upgrade in one case, does not know the boot ID in the probation record.
func TestHostUpgradeSurvivesPowerCuts(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	forEachRelease(t, []string{"0.4", lastRelease}, func(t *testing.T, sitePrefix, old string) {
		testPowerCutsOnProbation(t, e.newSite(sitePrefix+"blackout"), old)
	})
}

func testPowerCutsOnProbation(t *testing.T, s *site, old string) {
	s.startFor(t)
	k := on(t, s)
	must(t, s.hostProc.Stop(t.Context()))
	allowUpgrades(t, s)
	_, err := s.host.Exec(t.Context(), "install", old, s.hostBinary)
	must(t, err)
	must(t, s.startHost())
	runsNewBinary := func() error {
		return exec.CommandContext(t.Context(), "cmp", s.env.binary, fmt.Sprintf("/proc/%d/exe", s.hostProc.PID())).Run()
	}
	eventually(t, usual, "the new binary in the host's main process", runsNewBinary)
	k.awaitPodReady(k.create(k.pod("upgraded", waits)))

	bootID := func() string {
		node, err := k.client().CoreV1().Nodes().Get(t.Context(), s.name, metav1.GetOptions{})
		must(t, err)
		return node.Status.NodeInfo.BootID
	}
	for range 3 {
		before := bootID()
		must(t, s.host.PowerOff(t.Context()))
		must(t, s.host.PowerOn(t.Context()))
		must(t, s.host.StartContainerd(t.Context()))
		must(t, s.startHost())
		eventually(t, usual, "the Node's new boot ID", func() error {
			if bootID() == before {
				return errNotYet
			}
			return nil
		})
		if err := runsNewBinary(); err != nil {
			t.Fatalf("the host reverted the binary after a power cut: %v", err)
		}
	}
	awaitUpgradeState(k, s.name, upgrade.Current, "")
}
