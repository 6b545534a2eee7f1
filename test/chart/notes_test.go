// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"slices"
	"strings"
	"testing"
)

func TestNotesNameTheGatewaysRequirementOnOpenShift(t *testing.T) {
	needHelm(t)
	for values, want := range map[string]bool{"platform=openshift,gateway.enabled=true": true, "platform=openshift": false, "gateway.enabled=true": false} {
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client", "--set", values}, release("one").Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out, "routingViaHost: true"); got != want {
			t.Errorf("%s: the notes name routingViaHost: %t, want %t", values, got, want)
		}
	}
}

func TestNotesNameTheRemediesOfPlatforms(t *testing.T) {
	needHelm(t)
	const (
		ingress    = "pools[0].ingress.host=a.example.com,"
		albKey     = `pools[0].ingress.annotations.alb\.ingress\.kubernetes\.io/`
		scheme     = "alb.ingress.kubernetes.io/scheme: internet-facing"
		targetType = "alb.ingress.kubernetes.io/target-type: ip"
		backend    = "BackendConfig with timeoutSec"
		policy     = "GCPBackendPolicy with timeoutSec"
		scaleUps   = "autoscaler#10274"
		podPool    = "Set cluster.podPool"
	)
	for values, want := range map[string][]string{
		"platform=eks,pools[0]." + internalScheme:                 nil,
		ingress + "platform=eks":                                  {scheme, targetType},
		ingress + "pools[0].ingress.className=alb":                {scheme, targetType},
		ingress + albKey + "scheme=internal":                      {targetType},
		ingress + albKey + "target-type=ip":                       {scheme},
		ingress + "platform=eks,pools[0].service.type=NodePort":   {scheme},
		ingress + "platform=eks,pools[0].ingress.className=nginx": nil,

		"platform=gke":           {scaleUps},
		ingress + "platform=gke": {scaleUps, backend},
		ingress + `pools[0].ingress.annotations.kubernetes\.io/ingress\.class=gce`:                   {backend},
		ingress + `platform=gke,pools[0].service.annotations.cloud\.google\.com/backend-config=x`:    {scaleUps},
		"platform=gke,pools[0].httpRoute.host=a.example.com,pools[0].httpRoute.parentRefs[0].name=g": {scaleUps, policy},

		"pools[0].size=256": nil,
		"pools[0].size=300": {podPool + " to a /15 "},
		"pools[0].size=200,pools[1].name=more,pools[1].size=57":         {podPool + " to a /15 "},
		"pools[0].size=5,cluster.podPool={10.240.0.0/16,fd00:1::/62}":   {podPool + " to a /61 "},
		"pools[0].size=300,cluster.podPool={10.240.0.0/15,fd00:1::/48}": nil,
	} {
		r := release("", "pools[0].name=burst,pools[0].size=1", values)
		out, err := Helm(t.Context(), append([]string{"install", "--dry-run=client"}, r.Args()...)...)
		if err != nil {
			t.Fatal(err)
		}
		_, notes, _ := strings.Cut(out, "NOTES:\n")
		named := 0
		for _, remedy := range []string{scheme, targetType, backend, policy, scaleUps, podPool, "keeps its scheme"} {
			named += strings.Count(notes, remedy)
		}
		if named != len(want) || slices.ContainsFunc(want, func(remedy string) bool { return !strings.Contains(notes, remedy) }) {
			t.Errorf("%s: want only the remedies %q in:\n%s", values, want, notes)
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
	}
}
