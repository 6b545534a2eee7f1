// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"regexp"
	"strings"
	"testing"
)

func TestPoolBatch(t *testing.T) {
	needHelm(t)
	for _, c := range []struct{ version, values, batch string }{
		{version: "1.37.0", values: "pools[0].size=9"},
		{version: "1.37.0", values: "pools[0].size=19"},
		{version: "1.37.0", values: "pools[0].size=20", batch: "2"},
		{version: "1.37.0-eks-1", values: "pools[0].size=1000", batch: "100"},
		{version: "1.37.0", values: "pools[0].size=100,pools[0].maxUnavailable=1"},
		{version: "1.37.0", values: "pools[0].size=4,pools[0].maxUnavailable=9", batch: "4"},
		{version: "1.36.2", values: "pools[0].size=100,pools[0].maxUnavailable=9"},
		{version: "1.35.4-gke.1", values: "pools[0].size=100,pools[1].name=more,pools[1].size=30"},
		{version: "1.35.3+k3s1", values: "pools[0].size=30"},
		{version: "1.34.9", values: "pools[0].size=1"},
	} {
		out, err := Helm(t.Context(), "template", chartDir, "--values", ImageValues(),
			"--kube-version", c.version, "--set", "pools[0].name=burst,pools[0].service.type=NodePort,"+c.values,
			"--show-only", "templates/pool.yaml")
		if err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile(`maxUnavailable: \w+`).FindString(out)
		if got := strings.TrimPrefix(found, "maxUnavailable: "); got != c.batch {
			t.Errorf("%s on %s: maxUnavailable is %q, want %q", c.values, c.version, got, c.batch)
		}
	}
}
