// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"strings"
	"testing"
)

const edgePool = "pools[0].name=edge,pools[0].size=1,pools[0].profile=edge"

func TestDefaultsAreTheFullProfileOnTheDetectedPlatform(t *testing.T) {
	bare, stated := release("", edgePool), release("", edgePool, "profile=full,platform=k3s")
	bare.KubeVersion, stated.KubeVersion = "v1.34.1+k3s1", "v1.34.1+k3s1"
	if template(t, bare) != template(t, stated) {
		t.Error("on k3s, a pool alone renders other manifests than with profile=full and platform=k3s")
	}
}

func TestProfileMustBeClear(t *testing.T) {
	needHelm(t)
	for values, want := range map[string]string{
		"profile=":                    `profile: is ""; omit it, or set it to full or minimal`,
		"profile=edge":                `profile: is "edge"; omit it, or set it to full or minimal`,
		"rbac.create=false":           "profile: is required",
		"serviceAccount.create=false": "profile: is required",
	} {
		if _, err := Template(t.Context(), release("one", values)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", values, err, want)
		}
	}
}

// A null removes a default, as --reuse-values does with the defaults that the installed chart lacks.
func TestMissingDefaultNamesTheRemedy(t *testing.T) {
	needHelm(t)
	for _, key := range []string{
		"cluster.ignoreOtherNetworkPolicies", "cluster.podPool", "gateway", "gateway.tolerations", "failover", "identity.approver",
		"poolDefaults", "hostUpgrades", "uninstall", "burst", "offline", "images", "metrics.dashboard",
	} {
		_, err := Template(t.Context(), release("autoscale", key+"=null"))
		if err == nil || !strings.Contains(err.Error(), "); use --reset-then-reuse-values") {
			t.Errorf("without %s, got the error %v", key, err)
		}
	}
}

func TestSourceTreeNamesNoImage(t *testing.T) {
	needHelm(t)
	for values, want := range map[string]string{
		"image.tag=v1":                               "run make publish",
		"image.registry=":                            "run make publish",
		"image.registry=registry.example.com":        "run make publish",
		"global.imageRegistry=mirror.example.com":    "run make publish",
		"image.repository=team/tombolo":              `image: "ghcr.io/team/tombolo:`,
		"image.repository=tombolo,image.registry=lo": `image: "lo/tombolo:`,
	} {
		got, err := Helm(t.Context(), "template", chartDir, "--set", edgePool, "--set", values)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: the result lacks %q; the error is %v", values, want, err)
		}
	}
}

func TestTemplateRendersThePoliciesForAVersionThatServesThem(t *testing.T) {
	needHelm(t)
	for _, tc := range []struct {
		cluster string
		want    bool
	}{
		{"--kube-version=1.35", false},
		{"--kube-version=1.36", true},
		{"--kube-version=v1.37.1-gke.1", true},
		{"--kube-version=1.37 --api-versions=apps/v1/Deployment", false}, // Argo CD passes the kinds of a cluster that has turned the API off
	} {
		args := append(strings.Fields("template "+tc.cluster), release("", edgePool).Args()...)
		out, err := Helm(t.Context(), args...)
		if err != nil {
			t.Fatal(err)
		}
		for _, policy := range []string{"burst", "offline"} {
			if got := strings.Contains(out, `policyName: "shore-tombolo-tombolo-`+policy+`"`); got != tc.want {
				t.Errorf("%s: the manifests have the %s policy: %t, want %t", tc.cluster, policy, got, tc.want)
			}
		}
	}
}
