// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// upstreamImage returns an image that runs a part, under the name that the part's manifests use.
func (c cluster) upstreamImage(part, name string) images.Image {
	image := c.partImage(part, "/usr/bin/"+part)
	image.Names = []string{name}
	image.Settings.Env = []string{"PATH=/usr/bin:/bin"}
	image.Settings.Entrypoint = []string{"/usr/bin/" + part}
	return image
}

// testLocalPath provisions a volume on the host, keeps its data for a second pod, and deletes it with its claim.
func testLocalPath(c cluster) {
	c.importImage(c.upstreamImage("local-path-provisioner", "docker.io/rancher/local-path-provisioner:v0.0.37"), c.worker)
	system := c
	system.namespace = "local-path-storage"
	c.Cleanup(system.reportFailure)
	// The testbed's hosts share most of the filesystem, so the volumes go into the host's own directory.
	volumes := filepath.Join(c.host.Dir(), "local-path")
	system.apply(filepath.Join(c.sources("github.com/rancher/local-path-provisioner"), "deploy/local-path-storage.yaml"),
		"/opt/local-path-provisioner", volumes)

	for _, runs := range []string{"x", "xx"} {
		c.apply("testdata/local-path.yaml")
		c.await("^"+runs+"$", "logs", "writer")
		c.await("^"+hostNode+"$", "get", "pod", "writer", "--output", "jsonpath={.spec.nodeName}")
		c.kubectl("delete", "pod", "writer")
	}
	if out, err := c.host.Exec(c.Context(), "sh", "-c", `cat "$0"/*/runs`, volumes); err != nil || out != "xx" {
		c.Errorf("the host has the data %q (%v)", out, err)
	}
	c.kubectl("delete", "persistentvolumeclaim", "data")
	c.awaitEmptyOutput(c.host, "ls", "-A", volumes)
}

// testSecretsStore mounts a secret from a provider on the host, synchronizes it to a Secret, and rotates it.
func testSecretsStore(c cluster) {
	driver := c.upstreamImage("secrets-store-csi-driver", "registry.k8s.io/csi-secrets-store/driver:v1.6.0")
	driver.Layers = append(c.glibcImage("busybox").Layers, driver.Layers...) // the driver runs mount and umount
	for _, image := range []images.Image{
		driver,
		c.upstreamImage("csi-node-driver-registrar", "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.16.0"),
		c.upstreamImage("livenessprobe", "registry.k8s.io/sig-storage/livenessprobe:v2.18.0"),
		c.upstreamImage("secrets-store-provider", imageName("secrets-store-provider")),
	} {
		c.importImage(image, c.worker, c.host)
	}
	// Helm installs the CRDs itself. The chart's hook for them needs an image with kubectl. Its default affinity avoids virtual kubelets.
	c.installChart("secrets-store", filepath.Join(c.sources("sigs.k8s.io/secrets-store-csi-driver"), "charts/secrets-store-csi-driver"),
		"--set", "linux.affinity=null,linux.crds.enabled=false,syncSecret.enabled=true,enableSecretRotation=true,rotationPollInterval=1s")

	for password, encoded := range map[string]string{"first": "Zmlyc3Q=", "second": "c2Vjb25k"} {
		c.apply("testdata/secrets-store.yaml", "<password>", password)
		c.await("^"+password+"$", "exec", "reader", "--", "cat", "/secrets/password")
		c.await("^"+encoded+"$", "get", "secret", "synchronized", "--output", "jsonpath={.data.password}")
	}
	c.await("^"+hostNode+" 0$", "get", "pod", "reader", "--output", "jsonpath={.spec.nodeName} {..restartCount}")
	uid := c.kubectl("get", "pod", "reader", "--output", "jsonpath={.metadata.uid}")
	c.kubectl("delete", "pod", "reader")
	if mounts, err := c.host.Exec(c.Context(), "cat", "/proc/self/mountinfo"); err != nil || strings.Contains(mounts, uid) {
		c.Errorf("the pod's volume is still mounted (%v):\n%s", err, mounts)
	}
}

// awaitEmptyOutput waits until a command succeeds on a host without any output.
func (c cluster) awaitEmptyOutput(host *testbed.Host, command string, args ...string) {
	c.Helper()
	poll.Eventually(c.T, timeout, command+" prints nothing", func() error {
		out, err := host.Exec(c.Context(), command, args...)
		if err == nil && out != "" {
			return poll.ErrNotYet
		}
		return err
	})
}
