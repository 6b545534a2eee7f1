// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/chart"
)

// ListCSRs are the node's requests for certificates of one kind, oldest first.
func ListCSRs(t *testing.T, node *Node, kind string) []certificatesv1.CertificateSigningRequest {
	t.Helper()
	list, err := node.Env.Cluster.Client().CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
	Must(t, err)
	out := slices.DeleteFunc(list.Items, func(r certificatesv1.CertificateSigningRequest) bool {
		return !strings.HasPrefix(r.Name, "tombolo-"+node.NodeName+"-"+kind+"-")
	})
	slices.SortFunc(out, func(a, b certificatesv1.CertificateSigningRequest) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	return out
}

// ApproveServing approves the pending serving CSRs, as an administrator or an approver would.
func ApproveServing(t *testing.T, node *Node) {
	t.Helper()
	for _, r := range ListCSRs(t, node, "serving") {
		if len(r.Status.Conditions) == 0 {
			_, err := node.Env.Cluster.Kubectl(t.Context(), "certificate", "approve", r.Name)
			Must(t, err)
		}
	}
}

// CertDir is the --cert-dir of a node that bootstraps its identity.
func CertDir(node *Node) string {
	return filepath.Join(node.Env.Cluster.StateDir(), "certs-"+node.NodeName)
}

// bootstrapFlags let the node bootstrap with a service account that has the chart's RBAC permissions.
func bootstrapFlags(ctx context.Context, node *Node) ([]string, error) {
	c := node.Env.Cluster
	node.AccountNamespace = "account-" + node.NodeName
	if err := applyAccount(ctx, node); err != nil {
		return nil, err
	}
	token, err := c.Client().CoreV1().ServiceAccounts(node.AccountNamespace).CreateToken(ctx, node.ServiceAccount, &authenticationv1.TokenRequest{
		Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: ptr.To[int64](3600)},
	}, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	kubeconfig := filepath.Join(c.StateDir(), node.AccountNamespace+".yaml")
	err = clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"c": {Server: c.Server(), CertificateAuthority: c.CAFile()}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"a": {Token: token.Status.Token}},
		Contexts:       map[string]*clientcmdapi.Context{"x": {Cluster: "c", AuthInfo: "a"}},
		CurrentContext: "x",
	}, kubeconfig)
	if err != nil {
		return nil, err
	}
	port, err := c.FreePort()
	if err != nil {
		return nil, err
	}
	node.MetricsAddress = fmt.Sprintf("%s:%d", c.Address(), port)
	return []string{
		"--bootstrap-kubeconfig", kubeconfig, "--cert-dir", CertDir(node), "--rotate-server-certificates", "--client-ca-from-cluster",
		"--metrics-address", node.MetricsAddress,
	}, nil
}

// applyAccount creates the service account and the RBAC permissions that it and the node need: those of the chart, and no others.
func applyAccount(ctx context.Context, node *Node) error {
	objects, err := node.Env.Render(ctx, chart.Release{Name: "release", Namespace: node.AccountNamespace, Set: []string{
		"nodes[0].name=" + node.NodeName, "nodes[0].link=tls://192.0.2.1:8470", "nodes[0].tls.existingSecret=link",
		"profile=minimal", "cluster.enforceNetworkPolicy=true",
		"identity.impersonate=false", fmt.Sprintf("identity.autoApprove=%v", !node.Unapproved),
	}})
	if err != nil {
		return err
	}
	_, err = node.Env.Cluster.Client().CoreV1().Namespaces().Create(ctx, &v1.Namespace{Name: node.AccountNamespace}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	var needed []*unstructured.Unstructured
	for _, o := range objects {
		if o.GetKind() == "ServiceAccount" {
			node.ServiceAccount = o.GetName()
		} else if !strings.HasPrefix(o.GetAPIVersion(), "rbac.authorization.k8s.io/") {
			continue
		}
		needed = append(needed, o)
	}
	return node.Env.Apply(ctx, needed)
}

// AllowClusterNetwork grants a node the permissions that NetworkPolicy and the cluster network need with --pod-cidr.
func (e *Environment) AllowClusterNetwork(t *testing.T, node string) {
	t.Helper()
	const resources = "endpointslices.discovery.k8s.io,servicecidrs.networking.k8s.io,pods,namespaces,networkpolicies.networking.k8s.io"
	for _, args := range [][]string{
		{"create", "clusterrole", "network-" + node, "--verb=list,watch", "--resource=" + resources},
		{"create", "clusterrolebinding", "network-" + node, "--clusterrole=network-" + node, "--user=system:node:" + node},
	} {
		_, err := e.Cluster.Kubectl(t.Context(), args...)
		Must(t, err)
	}
}
