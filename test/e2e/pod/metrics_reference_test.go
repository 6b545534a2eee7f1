// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pod

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/repo"
)

var (
	metricType = regexp.MustCompile(`(?m)^# TYPE (\S+) (\S+)$`)
	// libraryMetric matches the metrics that docs/metrics.md names only by their prefix.
	libraryMetric = regexp.MustCompile(`^(go|process|rest_client)_`)
)

// TestMetricsReferenceHasScrapedMetrics checks docs/metrics.md, which is generated from the source code, against running processes.
func TestMetricsReferenceHasScrapedMetrics(t *testing.T) {
	t.Parallel()
	f := framework.OnSharedNode(t)
	f.AwaitPodReady(f.CreatePod(f.NewPod("measured", "exec sleep 1d")))
	reference, err := os.ReadFile(repo.Path("docs/metrics.md"))
	framework.Must(t, err)
	scrapes := map[string]string{}
	for _, path := range []string{"/metrics", "/metrics/resource", "/metrics/cadvisor"} {
		scrapes[path] = f.Kubectl("get", "--raw", "/api/v1/nodes/"+f.NodeName+"/proxy"+path)
	}
	if !f.Reverse && !f.InProcess && f.SSHUser == "" { // only a listening host has a metrics address
		scrapes["the host"] = f.HostMetrics()
	}
	for source, scrape := range scrapes {
		families := metricType.FindAllStringSubmatch(scrape, -1)
		if len(families) == 0 {
			t.Errorf("%s has no metrics", source)
		}
		for _, family := range families {
			row := fmt.Sprintf("| `%s` | %s |", family[1], family[2])
			if !libraryMetric.MatchString(family[1]) && !strings.Contains(string(reference), row) {
				t.Errorf("docs/metrics.md lacks %q of %s", row, source)
			}
		}
	}
}
