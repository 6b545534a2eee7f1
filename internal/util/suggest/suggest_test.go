// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package suggest

import "testing"

func TestNearest(t *testing.T) {
	candidates := []string{"name", "host", "hostCAFile", "hostCertFile", "port", "maxPods", "nodeLabels", "clusterDNS"}
	for name, want := range map[string]string{
		"hostCaFile":   "hostCAFile",
		"host-ca-file": "hostCAFile",
		"HOST_CA_FILE": "hostCAFile",
		"prot":         "port",
		"nam":          "name",
		"maxPod":       "maxPods",
		"labels":       "nodeLabels",
		"cluster":      "clusterDNS",
		"x":            "",
		"":             "",
		"replicas":     "",
	} {
		if got := Nearest(name, candidates); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}

func FuzzNearestIsACandidateOrNothing(f *testing.F) {
	f.Add("prot")
	f.Add("ſ\xff")
	f.Fuzz(func(t *testing.T, name string) {
		if got := Nearest(name, []string{"port"}); got != "" && got != "port" {
			t.Errorf("%q", got)
		}
	})
}
