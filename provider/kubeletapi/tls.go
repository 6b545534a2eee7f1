// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import (
	"context"
	"errors"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
)

// TLSOptions configure the serving certificate and the client CA.
type TLSOptions struct {
	// CertFile and KeyFile are the PEM serving certificate and key, which are reloaded when they change. If both are empty, a
	// self-signed certificate valid for one year is generated in memory.
	CertFile string
	KeyFile  string
	// ClientCAFile is the PEM CA bundle that verifies client certificates. It is reloaded when it changes. If neither it nor
	// ClientCA is set, only bearer tokens are accepted.
	ClientCAFile string
	// Issued, if set, provides a cluster-issued serving certificate instead of files. A self-signed certificate is served until
	// Issued has content and notifies its listeners.
	Issued dynamiccertificates.CertKeyContentProvider
	// ClientCA, if set, provides the client CA bundle instead of ClientCAFile. The server calls its Run method.
	ClientCA ClientCAProvider
	// Addresses are the DNS names and IPs that a self-signed certificate covers in addition to the node name.
	Addresses []string
}

// ClientCAProvider provides the CA bundle that verifies client certificates. Run keeps the bundle up to date until ctx is
// canceled, and ignores workers.
type ClientCAProvider interface {
	dynamiccertificates.CAContentProvider
	Run(ctx context.Context, workers int)
}

// Check validates the certificate, key and client CA files. The error has one line per problem.
func (o TLSOptions) Check() error {
	var problems []error
	if o.ClientCAFile != "" {
		_, err := pki.ReadAuthorities(pki.NamedFile{Name: "--client-ca-file", Path: o.ClientCAFile},
			"set it to the cluster's client CA, such as /etc/kubernetes/pki/ca.crt")
		problems = append(problems, err)
	}
	if o.CertFile != "" {
		_, err := pki.ReadPair(pki.NamedFile{
			Name: "--tls-cert-file",
			Path: o.CertFile,
		}, pki.NamedFile{Name: "--tls-private-key-file", Path: o.KeyFile})
		problems = append(problems, err)
	}
	return errors.Join(problems...)
}
