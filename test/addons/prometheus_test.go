// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import "net/url"

// testPrometheus requires each of the host's targets to be up, and to have a series that only the host can supply.
func testPrometheus(c cluster) {
	c.importImage(c.glibcImage("prometheus", c.condaProgram("prometheus")), c.worker)
	c.importImage(c.glibcImage("node-exporter", c.debianProgram("prometheus-node-exporter")), c.worker, c.host)
	c.apply("testdata/prometheus.yaml")
	c.apply("testdata/exporters.yaml")
	c.awaitPods()

	api := "/api/v1/namespaces/" + c.namespace + "/pods/prometheus:9090/proxy/api/v1/"
	c.Cleanup(func() {
		if c.Failed() {
			c.Log(c.tryKubectl("get", "--raw", api+"targets?state=active"))
		}
	})
	for job, series := range map[string]string{
		"kubelet":   `kubelet_running_pods >= 2`,
		"cadvisor":  `container_memory_working_set_bytes{pod="application", container="main"} > 0`,
		"endpoints": `node_uname_info{nodename="` + c.host.Name() + `"}`,
		"pods":      `application_answer == 42`,
	} {
		query := series + ` and on (job, instance) up{job="` + job + `", node="` + hostNode + `"} == 1`
		c.Log(c.await(`"value":`, "get", "--raw", api+"query?query="+url.QueryEscape(query)))
	}
}
