// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

func TestOptionsOverrideTheNodeTemplate(t *testing.T) {
	got, err := withTemplate(Options{
		Kubernetes: &rest.Config{}, Host: hostconn.Options{Target: "tls://127.0.0.1:1"},
		Labels: map[string]string{"both": "options"}, Taints: []v1.Taint{{Key: "both", Value: "options"}},
	}, &v1.Node{
		Name: "n", Labels: map[string]string{"both": "template", "type": "virtual-kubelet"},
		Spec: v1.NodeSpec{ProviderID: "id", Taints: []v1.Taint{{Key: "both"}, {Key: "template"}}},
	})
	if err != nil || got.Name != "n" || got.ProviderID != "id" || got.Listen != ":10250" {
		t.Fatalf("got %+v, %v", got, err)
	}
	if d := cmp.Diff(map[string]string{"both": "options", "type": "virtual-kubelet"}, got.Labels) +
		cmp.Diff([]v1.Taint{{Key: "both", Value: "options"}, {Key: "template"}}, got.Taints); d != "" {
		t.Errorf("labels and taints (-want +got):\n%s", d)
	}
}
