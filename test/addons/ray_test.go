// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// shuffled is how many 8-byte integers the job sums. Each side sends a quarter of them to the other, which is 16 MiB.
const shuffled = 1 << 23

// testRay runs Ray's head on the ordinary node and a worker on the host, and submits the job from each of them.
func testRay(c cluster) {
	environment := filepath.Dir(filepath.Dir(c.condaProgram("ray")))
	c.importImage(c.glibcImage("ray"), c.worker, c.host)
	c.kubectl("create", "configmap", "ray", "--from-file=testdata/shuffle.py", "--from-literal=ray_bootstrap_config.yaml={}")
	start := func(pod, node, role string) {
		c.apply("testdata/ray.yaml", "<name>", pod, "<node>", node, "<role>", role, "<environment>", environment)
		c.await("Ray runtime started", "logs", pod)
	}
	start("head", nodes.Worker, "--head --include-dashboard=false")
	c.kubectl("expose", "pod", "head", "--port=6379", "--cluster-ip=None")
	start("remote", hostNode, "--address=head:6379")

	const half = shuffled / 2
	const evenSum, oddSum = half * (half - 1), half * half
	want := fmt.Sprintf("%[1]s summed %[3]d from %[1]s %[2]s\n%[2]s summed %[4]d from %[1]s %[2]s", nodes.Worker, hostNode, evenSum, oddSum)
	for _, driver := range []string{"head", "remote"} {
		got := c.kubectl("exec", driver, "--", "python", "/job/shuffle.py", strconv.Itoa(shuffled), nodes.Worker, hostNode)
		c.Logf("the driver in pod %s printed:\n%s", driver, got)
		if !strings.Contains(got, want) {
			c.Errorf("the job's output lacks:\n%s", want)
		}
	}

	queries := c.readFile(filepath.Join(c.bed.LogDir(), "internet-coredns.log"))
	if !strings.Contains(queries, testbed.InternetDomain) { // the testbed looks it up when it starts the resolver
		c.Errorf("the resolver does not log queries:\n%s", queries)
	}
	for _, server := range []string{"ray.io", "metadata.google.internal"} {
		if strings.Contains(queries, server) {
			c.Errorf("Ray looked up %s, although it must contact nothing outside the testbed", server)
		}
	}
}
