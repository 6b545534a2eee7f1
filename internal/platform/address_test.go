// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package platform

import (
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestAddressType(t *testing.T) {
	const disabled = `["server","--egress-selector-mode","disabled"]`
	k3s, kind := Server{Version: "v1.34.1+k3s1"}, Server{Names: []string{"kind-control-plane", "localhost"}}
	openShift := Server{Groups: []string{"config.openshift.io"}} // its kubelet-preferred-address-types has only InternalIP
	servers := func(key string, args ...string) (nodes []v1.Node) {
		for _, text := range args {
			nodes = append(nodes, v1.Node{Annotations: map[string]string{key: text}})
		}
		return nodes
	}
	withImage := func(name string) []v1.Node {
		return []v1.Node{{}, {Status: v1.NodeStatus{Images: []v1.ContainerImage{{Names: []string{name}}}}}}
	}
	for name, tc := range map[string]struct {
		network Network
		want    v1.NodeAddressType
	}{
		"flannel":                          {Network{Nodes: withImage("ghcr.io/flannel-io/flannel:v0.28.0")}, v1.NodeInternalIP},
		"kind by its certificate":          {Network{Server: kind}, v1.NodeExternalIP},
		"kind by a provider ID":            {Network{Nodes: []v1.Node{{Spec: v1.NodeSpec{ProviderID: "kind://docker/a/b"}}}}, v1.NodeExternalIP},
		"kindnet on minikube":              {Network{Nodes: withImage("docker.io/kindest/kindnetd:v20250512")}, v1.NodeExternalIP},
		"kindnet by its pod":               {Network{KindnetBound: true}, v1.NodeExternalIP},
		"upgrade on kind without kindnet":  {Network{Server: kind, Current: v1.NodeInternalIP}, v1.NodeInternalIP},
		"upgrade beside kindnet":           {Network{KindnetBound: true, Current: v1.NodeInternalIP}, v1.NodeExternalIP},
		"upgrade on k3s with its defaults": {Network{Server: k3s, Nodes: servers("k3s.io/node-args", `["server"]`), Current: v1.NodeInternalIP}, v1.NodeHostName},
		"k3s with unknown servers":         {Network{Server: k3s}, v1.NodeHostName},
		"k3s with its defaults":            {Network{Server: k3s, Nodes: servers("k3s.io/node-args", `["server"]`)}, v1.NodeHostName},
		"k3s without the tunnel":           {Network{Server: k3s, Nodes: servers("k3s.io/node-args", disabled, disabled)}, v1.NodeInternalIP},
		"k3s with one tunnel left":         {Network{Server: k3s, Nodes: servers("k3s.io/node-args", disabled, `["server"]`)}, v1.NodeHostName},
		"RKE2 with its defaults":           {Network{Server: Server{Version: "v1.34.1+rke2r1"}}, v1.NodeHostName},
		"RKE2 without the tunnel":          {Network{Server: k3s, Nodes: servers("rke2.io/node-args", disabled)}, v1.NodeInternalIP},
		"Calico with BIRD's routes":        {Network{Felix: Felix{ProgramClusterRoutes: "Disabled"}}, v1.NodeInternalIP},
		"Calico with Felix's":              {Network{Felix: Felix{ProgramClusterRoutes: "Enabled"}}, v1.NodeHostName},
		"Calico with eBPF on OpenShift":    {Network{Server: openShift, Felix: Felix{BPFEnabled: true}, Current: v1.NodeHostName}, v1.NodeInternalIP},
		"Calico with eBPF on kind":         {Network{Server: kind, Felix: Felix{BPFEnabled: true}}, v1.NodeHostName},
	} {
		if got, reason := tc.network.AddressType(); got != tc.want || (reason == "") != (got == v1.NodeInternalIP) {
			t.Errorf("%s: got %s (%q), want %s", name, got, reason, tc.want)
		}
	}
}
