// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/tombolo-dev/tombolo/internal/node/identity"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

// addIdentityFlags registers the flags for the node's API credentials and certificates. They use the kubelet's flag names where an
// equivalent exists.
func (o *nodeOptions) addIdentityFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.bootstrapKubeconfig, "bootstrap-kubeconfig", "", "kubeconfig with which to request a client certificate (TLS "+
		"bootstrapping); ignored if the file in --kubeconfig exists. If neither flag is set, the node process uses the service "+
		"account of its pod")
	fs.BoolVar(&o.impersonate, "impersonate-node", false, "impersonate the user system:node:<name> instead of requesting a client "+
		"certificate. The identity in --kubeconfig, or the service account of the node process's pod, needs the RBAC permission to "+
		"impersonate that user")
	fs.StringVar(&o.CertDir, "cert-dir", "", "directory in which to store certificates issued by the cluster; if unset, new ones are "+
		"requested at every start")
	fs.BoolVar(&o.IssuedServing, "rotate-server-certificates", false, "request the kubelet API's serving certificate with a CSR and rotate "+
		"it. The CSR needs approval; until then a self-signed certificate is served")
	acceptKubeletKey(fs, "rotate-server-certificates", "serverTLSBootstrap")
	fs.StringVar(&o.ServingSigner, "serving-signer-name", certificatesv1.KubeletServingSignerName, "signer of the serving certificate that "+
		"--rotate-server-certificates requests; EKS needs beta.eks.amazonaws.com/app-serving")
	fs.BoolVar(&o.ClientCAFromCluster, "client-ca-from-cluster", false, "verify client certificates on the kubelet API with the API "+
		"server's client CA, from the ConfigMap kube-system/extension-apiserver-authentication; the node process needs the RBAC "+
		"permission to read that ConfigMap")
	fs.StringVar(&o.metricsAddress, "metrics-address", "", "address:port on which to serve /metrics, /healthz and /readyz over plain HTTP, e.g. 127.0.0.1:8472; disabled if unset")
}

// checkIdentity rejects invalid and conflicting flags.
func (o *nodeOptions) checkIdentity() []error {
	const exclusive = "%s and %s are mutually exclusive: set only one of them"
	bootstrap := o.bootstrapKubeconfig != ""
	return slices.Concat(
		errorIf(bootstrap && o.impersonate, exclusive+", or pass the file as --kubeconfig", "--bootstrap-kubeconfig", "--impersonate-node"),
		errorIf(o.CertDir != "" && !filepath.IsAbs(o.CertDir), "--cert-dir %q: must be an absolute path", o.CertDir),
		errorIf(o.IssuedServing && o.TLS.CertFile != "", exclusive, "--rotate-server-certificates", "--tls-cert-file"),
		errorIf(o.ClientCAFromCluster && o.TLS.ClientCAFile != "", exclusive, "--client-ca-from-cluster", "--client-ca-file"),
		checkServingSigner(o.ServingSigner), checkMetricsAddress(o.metricsAddress),
	)
}

// restConfig loads the API client configuration. If bootstrap is true, its credentials serve only to request the node's client
// certificate.
func (o *nodeOptions) restConfig() (config *rest.Config, bootstrap bool, err error) {
	if config, bootstrap, err = o.loadConfig(); err == nil && o.impersonate {
		return identity.Impersonate(config, o.Name), false, nil
	}
	return config, bootstrap, err
}

// loadConfig loads the API client configuration before impersonation is applied.
func (o *nodeOptions) loadConfig() (config *rest.Config, bootstrap bool, err error) {
	flag, path := "kubeconfig", o.kubeconfig
	if _, err := os.Stat(path); o.bootstrapKubeconfig != "" && errors.Is(err, os.ErrNotExist) {
		flag, path = "bootstrap-kubeconfig", o.bootstrapKubeconfig
	}
	if path == "" {
		config, err := inClusterConfig()
		if errors.Is(err, rest.ErrNotInCluster) {
			err = usageError{errors.New("--kubeconfig is required outside a cluster: set it, or set --bootstrap-kubeconfig")}
		}
		return config, true, err
	}
	config, err = clientcmd.BuildConfigFromFlags("", path)
	if err != nil {
		return nil, false, fmt.Errorf("--%s %q: %w", flag, path, err)
	}
	if server, _, err := rest.DefaultServerUrlFor(config); err != nil || !endpoint.IsPort(cmp.Or(server.Port(), "443")) {
		return nil, false, fmt.Errorf("--%s %q: invalid server %q: must be https://host:port, with a port from 1 to 65535", flag, path, config.Host)
	}
	return config, flag == "bootstrap-kubeconfig", nil
}
