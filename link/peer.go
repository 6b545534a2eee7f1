// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/containerd/errdefs"
)

// PeerCertificates returns the certificate chain of a tls:// host, leaf first, and the name that it must be valid for. The chain
// is not verified and is for diagnostics only. No application data is sent.
func PeerCertificates(ctx context.Context, target Target, files Files, serverName string) (chain []*x509.Certificate, name string, err error) {
	if target.Scheme != SchemeTLS {
		return nil, "", fmt.Errorf("target %s is not a tls:// target: %w", target, errdefs.ErrInvalidArgument)
	}
	certificates, err := LoadCertificates(files, nil)
	if err != nil {
		return nil, "", err
	}
	serverName, err = target.serverName(serverName)
	if err != nil {
		return nil, "", err
	}
	raw, err := dialTCP(ctx, target.Address)
	if err != nil {
		return nil, "", err
	}
	config := certificates.clientConfig(serverName)
	config.InsecureSkipVerify = true // the certificate is only inspected, never trusted
	secured := tls.Client(raw, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, "", errors.Join(err, raw.Close())
	}
	return secured.ConnectionState().PeerCertificates, serverName, secured.Close()
}
