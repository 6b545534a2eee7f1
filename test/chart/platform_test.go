// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"slices"
	"testing"
)

func TestPlatformAutoRendersLikeTheDetectedPreset(t *testing.T) {
	needHelm(t)
	for _, tc := range []struct{ cluster, want string }{
		{"--kube-version=v1.34.1", ""},
		{"--kube-version=v1.34.1-eks-bc4871b", "eks"},
		{"--api-versions=vpcresources.k8s.aws/v1beta1", "eks"},
		{"--kube-version=v1.35.7-gke.1027000", "gke"},
		{"--kube-version=v1.34.1+k3s1", "k3s"},
		{"--kube-version=v1.34.1+rke2r1", "k3s"},
		{"--api-versions=k3s.cattle.io/v1", "k3s"},
		{"--api-versions=config.openshift.io/v1", "openshift"},
	} {
		render := func(platform string) string {
			flags := []string{"template", tc.cluster, "--set", "pools[0]." + internalScheme + ",platform=" + platform}
			out, err := Helm(t.Context(), slices.Concat(flags, release("pool").Args())...)
			if err != nil {
				t.Fatal(err)
			}
			return out
		}
		if render("auto") != render(tc.want) {
			t.Errorf("with %s, platform=auto renders other manifests than platform=%q", tc.cluster, tc.want)
		}
	}
}
