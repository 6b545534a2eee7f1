// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package platform

import (
	"encoding/json"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// Network is what decides the type of a Node's address.
type Network struct {
	Server Server
	// Nodes are some of the ordinary Nodes, or none if they cannot be listed. On k3s, they are the servers.
	Nodes []v1.Node
	// Felix is zero without Calico, and without the permission to read it.
	Felix Felix
	// KindnetBound means that kindnet's DaemonSet has had a pod on this node.
	KindnetBound bool
	// Current is the type that the Node has, or "" before its registration.
	Current v1.NodeAddressType
}

// Felix holds fields from the spec of Calico's default FelixConfiguration.
type Felix struct {
	BPFEnabled           bool   `json:"bpfEnabled"`
	ProgramClusterRoutes string `json:"programClusterRoutes"`
}

// AddressType returns the type that harms no other software, and the reason if that is not InternalIP.
func (n *Network) AddressType() (_ v1.NodeAddressType, reason string) {
	// Other software may rely on an existing InternalIP, so only kindnet's own pod replaces it.
	mayGuess := n.Current != v1.NodeInternalIP
	switch {
	case n.Server.Platform() == OpenShift: // its API server dials no other type
		return v1.NodeInternalIP, ""
	case n.Server.Platform() == K3s && (len(n.Nodes) == 0 || slices.ContainsFunc(n.Nodes, usesTunnel)):
		return v1.NodeHostName, "k3s and RKE2 reach other addresses of a Node only through their agent"
	case n.Felix.BPFEnabled, strings.HasPrefix(n.Felix.ProgramClusterRoutes, "Enabled"):
		return v1.NodeHostName, "Calico takes other addresses of a Node for those of a machine"
	case n.KindnetBound, mayGuess && (n.Server.Platform() == Kind || slices.ContainsFunc(n.Nodes, hasKindnet)):
		return v1.NodeExternalIP, "kindnet adds a route through a Node's InternalIP"
	}
	return v1.NodeInternalIP, ""
}

// usesTunnel reports whether a server of k3s or RKE2 dials kubelets through their agents.
func usesTunnel(server v1.Node) bool {
	for _, key := range []string{"k3s.io/node-args", "rke2.io/node-args"} {
		var args []string
		if json.Unmarshal([]byte(server.Annotations[key]), &args) != nil {
			continue
		}
		if strings.Contains(strings.Join(args, "="), "--egress-selector-mode=disabled") {
			return false
		}
	}
	return true
}

func hasKindnet(node v1.Node) bool {
	isKindnet := func(name string) bool { return strings.Contains(name, "/kindnet") }
	return ofNode(&node) == Kind ||
		slices.ContainsFunc(node.Status.Images, func(image v1.ContainerImage) bool { return slices.ContainsFunc(image.Names, isKindnet) })
}
