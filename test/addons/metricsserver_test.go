// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"path/filepath"
	"strings"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// testMetricsServer keeps the defaults of metrics-server's chart, which verify each kubelet's certificate against the cluster's CA.
func testMetricsServer(c cluster) {
	image := c.partImage("metrics-server", "/metrics-server")
	image.Settings.Entrypoint = []string{"/metrics-server"}
	c.importImage(image, c.worker)
	c.apply("testdata/autoscaled.yaml")
	c.await("^"+nodes.Worker+"$", "get", "pods", "--selector", "app=busy", "--output", "jsonpath={..nodeName}")
	c.installChart("metrics-server", filepath.Join(c.sources("sigs.k8s.io/metrics-server"), "charts/metrics-server"),
		"--set", "image.repository=registry.test/metrics-server,image.tag="+imageTag)
	c.Log(c.await(hostNode+` +[1-9]\d*m +\d+% +[1-9]\d*Mi`, "top", "nodes"))

	c.await("^2$", "get", "deployment", "busy", "--output", "jsonpath={.status.readyReplicas}")
	onHost := c.kubectl("get", "pods", "--field-selector", "spec.nodeName="+hostNode, "--output", "jsonpath={.items[0].metadata.name}")
	c.Log(c.await(onHost+` +[2-6]\dm +\d+Mi`, "top", "pods")) // the pod spins at its limit of 50m

	// The HPA counts a pod without metrics as fully used, so it scales down only if it sees that the host's pod is idle.
	for pod := range strings.FieldsSeq(c.kubectl("get", "pods", "--selector", "app=busy", "--output", "name")) {
		c.kubectl("exec", pod, "--", "touch", "/tmp/idle")
	}
	c.await("^1$", "get", "deployment", "busy", "--output", "jsonpath={.spec.replicas}")
}
