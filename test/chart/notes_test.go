// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"strings"
	"testing"
)

func TestNotesNameTheGatewaysRequirementOnOpenShift(t *testing.T) {
	needHelm(t)
	for values, want := range map[string]bool{"platform=openshift": true, "platform=openshift,gateway.enabled=false": false, "gateway.enabled=true": false} {
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client", "--set", values}, release("one").Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out, "routingViaHost: true"); got != want {
			t.Errorf("%s: the notes name routingViaHost: %t, want %t", values, got, want)
		}
	}
}

func TestNotesNameTheTimeoutOfGKEsGateway(t *testing.T) {
	needHelm(t)
	const route = "pools[0].httpRoute.host=a.example.com,pools[0].httpRoute.parentRefs[0].name=g"
	for values, want := range map[string]bool{"platform=eks," + route: false, "platform=gke": false, "platform=gke," + route: true} {
		r := release("", "pools[0].name=burst,pools[0].size=1", values)
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client"}, r.Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out, "GCPBackendPolicy with timeoutSec"); got != want {
			t.Errorf("%s: the notes name the GCPBackendPolicy: %t, want %t", values, got, want)
		}
	}
}

func TestNotesOfAnEdgePoolHaveItsFlagsAndTolerations(t *testing.T) {
	const (
		flags      = "--offline-max=720h --allow-upgrades."
		toleration = "{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute}"
	)
	for values, want := range map[string][]string{
		"pools[0].profile=edge":                          {flags, toleration},
		"pools[0].profile=edge,pools[0].releaseAfter=1h": {"add set --allow-upgrades."},
	} {
		r := release("", "pools[0].name=edge,pools[0].size=1", values)
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client"}, r.Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		_, notes, _ := strings.Cut(out, "NOTES:\n")
		for _, text := range want {
			if !strings.Contains(notes, text) {
				t.Errorf("%s: the notes lack %q:\n%s", values, text, notes)
			}
		}
		if strings.Contains(notes, "tombolo.dev/burst") {
			t.Errorf("%s: the notes advise the label that keeps pods off this pool:\n%s", values, notes)
		}
	}
}

func TestNotesNameAPortThatTwoPoolsShareOnK3s(t *testing.T) {
	needHelm(t)
	const pools = "pools[0].name=a,pools[0].size=1,pools[0].service.port=9000,pools[1].name=b,pools[1].size=1"
	for values, want := range map[string]bool{
		"platform=k3s,pools[1].service.port=9000": true,
		"platform=k3s,pools[1].service.port=9001": false,
		"pools[1].service.port=9000":              false,
	} {
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client"}, release("", pools, values).Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out, "change service.port"); got != want {
			t.Errorf("%s: the notes name service.port: %t, want %t", values, got, want)
		}
	}
}
