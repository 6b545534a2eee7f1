// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
)

// Calico stores its policies in calicoStorage. If it does not, calicoAPI consists of CRDs, and is no aggregated view of that group.
const (
	calicoStorage = "crd.projectcalico.org"
	calicoAPI     = "projectcalico.org"
)

// otherPolicyKinds are the network policies that Tombolo does not evaluate.
var otherPolicyKinds = []struct{ kind, group, version, resource string }{
	{"NetworkPolicy", calicoStorage, "v1", "networkpolicies"},
	{"GlobalNetworkPolicy", calicoStorage, "v1", "globalnetworkpolicies"},
	{"NetworkPolicy", calicoAPI, "v3", "networkpolicies"},
	{"GlobalNetworkPolicy", calicoAPI, "v3", "globalnetworkpolicies"},
	{"CiliumNetworkPolicy", "cilium.io", "v2", "ciliumnetworkpolicies"},
	{"CiliumClusterwideNetworkPolicy", "cilium.io", "v2", "ciliumclusterwidenetworkpolicies"},
	{"AdminNetworkPolicy", "policy.networking.k8s.io", "v1alpha1", "adminnetworkpolicies"},
	{"BaselineAdminNetworkPolicy", "policy.networking.k8s.io", "v1alpha1", "baselineadminnetworkpolicies"},
	{"ClusterNetworkPolicy", "policy.networking.k8s.io", "v1alpha2", "clusternetworkpolicies"},
}

// otherPolicyFindings names each of otherPolicyKinds of which the cluster has an object.
func otherPolicyFindings(ctx context.Context, client kubernetes.Interface, discover discoverFunc) (findings []diagnostics.Finding) {
	// Discovery avoids a denial for an API that the cluster lacks. If discovery fails, the lists decide.
	server, discoveryErr := discover()
	var found []string
	for _, k := range otherPolicyKinds {
		unserved := discoveryErr == nil && !slices.Contains(server.Groups, k.group)
		isView := k.group == calicoAPI && slices.Contains(server.Groups, calicoStorage)
		if unserved || isView {
			continue
		}
		objects, err := listMetadata(ctx, client, k.group+"/"+k.version+"/"+k.resource, "limit", "1")
		if err != nil {
			findings = append(findings, checkPolicies.Skip(RequestError("list "+k.resource+"."+k.group, err).Error())...)
		} else if len(objects) > 0 {
			found = append(found, k.kind+"."+k.group)
		}
	}
	if len(found) == 0 {
		return findings
	}
	return append(findings, checkPolicies.Warn("the hosts ignore these kinds of the cluster's network policies: "+strings.Join(found, ", "),
		"write the rules for pods on hosts as NetworkPolicies of networking.k8s.io; see docs/network-policy.md")...)
}

// listMetadata lists GROUP/VERSION/RESOURCE in all namespaces, with one query parameter. An API that is not served has no objects.
func listMetadata(ctx context.Context, client kubernetes.Interface, path, key, value string) ([]metav1.PartialObjectMetadata, error) {
	request := client.CoreV1().RESTClient().Get().AbsPath("/apis", path).Param(key, value)
	body, err := request.SetHeader("Accept", "application/json").DoRaw(ctx)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var list metav1.PartialObjectMetadataList
	err = json.Unmarshal(body, &list)
	return list.Items, err
}
