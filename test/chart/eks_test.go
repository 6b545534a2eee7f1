// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"strings"
	"testing"
)

const internalScheme = `service.annotations.service\.beta\.kubernetes\.io/aws-load-balancer-scheme=internal`

func TestEKSWithoutAClusterRequiresTheScheme(t *testing.T) {
	needHelm(t)
	for path, entry := range map[string]string{
		"pools[0].":         "pools[0].name=burst,pools[0].size=1",
		"nodes[0].reverse.": "nodes[0].name=edge,nodes[0].link=reverse://edge,nodes[0].tls.existingSecret=link",
	} {
		_, err := Template(t.Context(), release("", "platform=eks", entry))
		want := "aws-load-balancer-scheme to internal or internet-facing in " + strings.Replace(path, "0", "", 1) + "service.annotations"
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
		for _, remedy := range []string{internalScheme, "service.type=NodePort"} {
			out, err := Template(t.Context(), release("", "platform=eks", entry, path+remedy))
			if err != nil || strings.Contains(out, "internet-facing") {
				t.Errorf("with %s, the chart fails or renders a public load balancer: %v", path+remedy, err)
			}
		}
	}
}
