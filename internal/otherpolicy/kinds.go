// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package otherpolicy

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Calico stores its policies in calicoStorage. If it does not, calicoAPI consists of CRDs, and is no aggregated view of that group.
const (
	calicoStorage = "crd.projectcalico.org"
	calicoAPI     = "projectcalico.org"
)

// Kind is a kind of policy.
type Kind struct {
	Name string
	schema.GroupVersionResource
}

// String returns the name with the API group.
func (k Kind) String() string { return k.Name + "." + k.Group }

// Kinds returns all kinds. The chart's template tombolo.otherPolicyKinds has a copy.
func Kinds() []Kind {
	kind := func(name, group, version, resource string) Kind {
		return Kind{name, schema.GroupVersionResource{Group: group, Version: version, Resource: resource}}
	}
	return []Kind{
		kind("NetworkPolicy", calicoStorage, "v1", "networkpolicies"),
		kind("GlobalNetworkPolicy", calicoStorage, "v1", "globalnetworkpolicies"),
		kind("NetworkPolicy", calicoAPI, "v3", "networkpolicies"),
		kind("GlobalNetworkPolicy", calicoAPI, "v3", "globalnetworkpolicies"),
		kind("CiliumNetworkPolicy", "cilium.io", "v2", "ciliumnetworkpolicies"),
		kind("CiliumClusterwideNetworkPolicy", "cilium.io", "v2", "ciliumclusterwidenetworkpolicies"),
		kind("AdminNetworkPolicy", "policy.networking.k8s.io", "v1alpha1", "adminnetworkpolicies"),
		kind("BaselineAdminNetworkPolicy", "policy.networking.k8s.io", "v1alpha1", "baselineadminnetworkpolicies"),
		kind("ClusterNetworkPolicy", "policy.networking.k8s.io", "v1alpha2", "clusternetworkpolicies"),
	}
}

// KindsIn returns the kinds that a cluster with these API groups may store.
func KindsIn(groups []string) []Kind {
	return slices.DeleteFunc(Kinds(), func(k Kind) bool {
		isView := k.Group == calicoAPI && slices.Contains(groups, calicoStorage)
		return isView || !slices.Contains(groups, k.Group)
	})
}
