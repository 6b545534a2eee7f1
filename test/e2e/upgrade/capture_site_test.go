// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"path/filepath"
	"time"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// captureSite replaces the machine of one Node, reserves another Node, and prepares a disk image and user data for a pending join.
func captureSite(c *capture) {
	c.env = startReleasedEnvironment(c.T, c.Release, "-site") // a testbed has room for one pool
	options := fleet.Options{Binary: c.env.Binary, Size: 2, NormalPriority: true}
	options.EditChart = func(r *chart.Release) {
		r.Chart = filepath.Join(c.tree, "charts", "tombolo")
		r.Set = append(r.Set, "pools[0].profile=edge")
	}
	pool, err := fleet.Start(c.Context(), c.env.Cluster, options)
	c.must(err)
	c.Cleanup(pool.Close)
	hosts, err := pool.AddHosts(c.Context(), 3, testbed.HostOptions{})
	c.must(err)
	former, successor, image := hosts[0], hosts[1], hosts[2]
	invite := func(name string, flags ...string) string {
		token, err := pool.Invitation(c.Context(), time.Hour, flags...)
		c.must(err)
		c.addText("tokens/"+name, token)
		return token
	}

	token := invite("pool", "--labels=rack=r7")
	c.must(image.PrepareForInstaller(c.Context()))
	c.on(image.Host, c.env.Binary, "host", "install", token, "--join-at-boot", "--offline-max=720h", "--block-metadata")
	c.addHostFiles(image.Host, "/etc/tombolo", "/etc/systemd/system*/*tombolo-join*")
	userData, err := pool.Token(c.Context(), "create", "--endpoint", pool.Balancer.Address(), "--output=cloud-init")
	c.must(err)
	c.addText("user-data", userData)

	invite("reserving", "--replace", fleet.NodeName(1))
	c.must(pool.JoinAll(c.Context(), []*fleet.Host{former}, token))
	c.must(former.Process.Kill())
	c.awaitObjects("pool-absent", "leases", poolNamespace)
	// The slot keeps the former claim for two minutes while its Node has an attached volume.
	c.kubectl("patch", "node", former.Node(), "--subresource=status", "--patch",
		`{"status": {"volumesAttached": [{"name": "kubernetes.io/csi/disk.example.com^disk", "devicePath": ""}]}}`)
	c.must(successor.Join(c.Context(), invite("replacing", "--replace", former.Node(), "--reuse-volumes", "--labels=site=berlin")))
	c.awaitObjects(`"releases":`, "secret", poolObject, poolNamespace)
	c.addObjects("secret", poolObject, poolNamespace)
	c.addObjects("leases", poolNamespace)
	c.addObjects("node", former.Node())
	c.awaitObjects("pool-predecessor", "leases", poolNamespace) // it has not ended before the capture
	c.addTree("former/link", linkDir(former))
	c.addTree("successor/link", linkDir(successor))
}

// captureSharedWatch lets a replica of the failover controller announce itself.
func captureSharedWatch(c *capture) {
	const secret = "shared-watch"
	cluster := c.env.Cluster
	c.kubectl("create", "secret", "generic", secret)
	_, err := cluster.Run("failover", cluster.Command(context.WithoutCancel(c.Context()), c.env.Binary, "failover",
		"--kubeconfig", cluster.Kubeconfig(), "--namespace=default", "--selector=app=none", "--replica-selector=app=failover",
		"--pod-name=failover", "--shared-watch-secret", secret, "--pod-ip", cluster.Address().String(), "--shared-watch-port=0"))
	c.must(err)
	c.awaitObjects(`"data":`, "secret", secret)
	c.addObjects("secret", secret)
}
