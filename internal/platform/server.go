// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package platform

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
)

// The platforms, named as in the chart value "platform".
const (
	EKS       = "eks"
	GKE       = "gke"
	AKS       = "aks"
	K3s       = "k3s"
	Kind      = "kind"
	OpenShift = "openshift"
)

// Server is what every authenticated user can read about the API server.
type Server struct {
	Version string
	// Groups are its API groups, and Names its DNS names.
	Groups, Names []string
}

// Platform returns the cluster's platform, or "".
func (s Server) Platform() string {
	switch {
	case slices.Contains(s.Groups, "config.openshift.io"):
		return OpenShift
	case strings.Contains(s.Version, "-eks-"):
		return EKS
	case strings.Contains(s.Version, "-gke."):
		return GKE
	case strings.Contains(s.Version, "+k3s"), strings.Contains(s.Version, "+rke2"), slices.Contains(s.Groups, "k3s.cattle.io"):
		return K3s
	case s.hasNameWithSuffix(".azmk8s.io"):
		return AKS
	case s.hasNameWithSuffix("-control-plane") && slices.Contains(s.Names, "localhost"):
		return Kind
	}
	return ""
}

// OfNodes returns the platform that the Nodes reveal, or "". A kubeconfig's address does not always reveal AKS, and never kind.
func OfNodes(nodes []v1.Node) string {
	for i := range nodes {
		if name := ofNode(&nodes[i]); name != "" {
			return name
		}
	}
	return ""
}

func ofNode(node *v1.Node) string {
	switch {
	case node.Labels["kubernetes.azure.com/cluster"] != "":
		return AKS
	case strings.HasPrefix(node.Spec.ProviderID, "kind://"):
		return Kind
	}
	return ""
}

func (s Server) hasNameWithSuffix(suffix string) bool {
	return slices.ContainsFunc(s.Names, func(name string) bool { return strings.HasSuffix(name, suffix) })
}

// Discover returns the version and the API groups.
func Discover(ctx context.Context, client discovery.DiscoveryInterfaceWithContext) (Server, error) {
	version, err := client.ServerVersionWithContext(ctx)
	if err != nil {
		return Server{}, fmt.Errorf("reading the API server's version: %w", err)
	}
	groups, err := client.ServerGroupsWithContext(ctx)
	if err != nil {
		return Server{}, fmt.Errorf("listing the API groups: %w", err)
	}
	server := Server{Version: version.GitVersion}
	for _, group := range groups.Groups {
		server.Groups = append(server.Groups, group.Name)
	}
	return server, nil
}

// ObserveServer is like Discover, and adds the names in the server's certificate. It does not impersonate, because some platforms
// forbid that.
func ObserveServer(ctx context.Context, config *rest.Config) (Server, error) {
	var names []string
	config = rest.CopyConfig(config)
	config.Impersonate = rest.ImpersonationConfig{}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return nameRecorder{next, &names} })
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return Server{}, fmt.Errorf("creating a discovery client: %w", err)
	}
	server, err := Discover(ctx, client)
	server.Names = names
	return server, err
}

// nameRecorder stores the DNS names of the server's certificate. Its requests must not be concurrent.
type nameRecorder struct {
	next  http.RoundTripper
	names *[]string
}

// RoundTrip implements http.RoundTripper.
func (r nameRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := r.next.RoundTrip(request)
	if err == nil && response.TLS != nil && len(response.TLS.PeerCertificates) > 0 {
		*r.names = response.TLS.PeerCertificates[0].DNSNames
	}
	return response, err
}

// WrappedRoundTripper lets client-go reach the underlying transport to cancel requests.
func (r nameRecorder) WrappedRoundTripper() http.RoundTripper { return r.next }
