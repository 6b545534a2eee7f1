// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusters

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// reconnectTimeout covers the link timeout, and an attempt at each address that drops packets.
const reconnectTimeout = 4 * time.Minute

// TestSiteOutlastsItsClusterNodes replaces every node that the machine reaches. As in a managed cluster, those are the workers.
func TestSiteOutlastsItsClusterNodes(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	c := startKubeadmCluster(t)
	c.installAsTheREADME()
	framework.Must(t, c.Host.AddRoute(t.Context(), singleAddress(c.controlPlane), c.Env.Cluster.Host("internet")))
	_, err := c.add()
	framework.Must(t, err)
	held := c.SnapshotPod(c.CreatePod(c.NewPod(guest, "echo running; exec sleep 1d", framework.TolerateAllTaints)))

	c.step("the pool grows only with its profile", growPool)
	c.step("the host follows the replacement of all workers", replaceWorkers)
	c.step("a new host process finds the new workers", func(c *kubeadmCluster) {
		_, err := c.Host.Exec(c.Context(), "systemctl", "restart", "tombolo-host.service")
		framework.Must(c.T, err)
		awaitLogsAndExec(c.Fixture, guest)
	})
	c.RequireUnchanged(held)
}

// growPool runs the manual's command, first without the profile.
func growPool(c *kubeadmCluster) {
	manual, err := os.ReadFile(repo.Path("docs/pools.md"))
	framework.Must(c.T, err)
	command := regexp.MustCompile(`helm upgrade tombolo .*\\\n(.*)`).FindStringSubmatch(string(manual))
	if command == nil {
		c.Fatal("docs/pools.md has no helm upgrade command")
	}
	upgrade := func(flags string) error {
		args := []string{"upgrade", "tombolo", framework.ChartPath(), "--kubeconfig", c.Env.Cluster.Kubeconfig()}
		_, err := chart.Helm(c.Context(), append(args, strings.Fields(strings.ReplaceAll(flags, "'", ""))...)...)
		return err
	}
	err = upgrade(strings.Replace(command[1], ",pools[0].profile=edge", "", 1))
	if err == nil || !strings.Contains(err.Error(), "drops profile: edge") {
		c.Fatalf("the upgrade without the profile returned %v", err)
	}
	framework.Must(c.T, upgrade(command[1]))
	awaitOutput(c.Fixture, "5", "-n", releaseNamespace, "get", "statefulset", "tombolo-edge", "-o", "jsonpath={.status.readyReplicas}")
}

func replaceWorkers(c *kubeadmCluster) {
	archives := nodes.KubeadmImages{KubeProxy: framework.KubeProxyImage.Path(c.T)}
	for i, old := range c.workers {
		peers := append([]*testbed.Host{c.controlPlane}, c.workers...)
		added, err := nodes.AddKubeadmWorker(c.Context(), c.Env.Cluster, "new-"+old.Name(), archives, peers)
		framework.Must(c.T, err)
		framework.Must(c.T, added.ImportImages(c.Context(), framework.TomboloImage.Path(c.T)))
		c.workers[i] = added

		c.Kubectl("drain", old.Name(), "--ignore-daemonsets", "--delete-emptydir-data", "--force", "--timeout=3m")
		awaitLogsAndExec(c.Fixture, guest)
		framework.Must(c.T, old.PowerOff(c.Context()))
		c.Kubectl("delete", "node", old.Name())
		lostAt := time.Now()
		poll.Eventually(c.T, reconnectTimeout, "the host is connected without "+old.Name(), func() error {
			_, err := c.TryKubectl(nil, "logs", guest, "--request-timeout=5s")
			return err
		})
		c.Logf("the host responded %.0f s after the loss of %s", time.Since(lostAt).Seconds(), old.Name())
	}
}
