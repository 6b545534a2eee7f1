// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"

	"github.com/containerd/errdefs"
)

const pemRequest = "CERTIFICATE REQUEST"

// NewKey generates a PEM-encoded private key.
func NewKey() ([]byte, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	return encodeKey(key)
}

// NewRequest creates a PEM-encoded CSR for a key. The name may be empty, which leaves the choice to the issuer.
func NewRequest(keyPEM []byte, name string) (requestPEM []byte, err error) {
	key, err := parseKey(keyPEM)
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: name}}, key)
	if err != nil {
		return nil, fmt.Errorf("creating a CSR: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemRequest, Bytes: der}), nil
}

// ParseRequest parses a CSR and verifies its signature, which proves possession of the key. Errors are InvalidArgument.
func ParseRequest(requestPEM []byte) (*x509.CertificateRequest, error) {
	block, _ := pem.Decode(requestPEM)
	if block == nil || block.Type != pemRequest {
		return nil, fmt.Errorf("no PEM block %q in the CSR: %w", pemRequest, errdefs.ErrInvalidArgument)
	}
	request, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("parsing the CSR: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	// Check the key type first, because verifying a signature with a huge key is expensive.
	if key, ok := request.PublicKey.(*ecdsa.PublicKey); !ok || key.Curve != elliptic.P256() {
		return nil, fmt.Errorf("the CSR key is not an ECDSA P-256 key: %w", errdefs.ErrInvalidArgument)
	}
	if err := request.CheckSignature(); err != nil {
		return nil, fmt.Errorf("verifying the CSR signature: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	return request, nil
}

// SignHost issues a host certificate for the public key of a CSR. It ignores all other fields of the CSR.
func (a *CA) SignHost(name string, request *x509.CertificateRequest, life Lifetime) (*x509.Certificate, error) {
	key, ok := request.PublicKey.(*ecdsa.PublicKey)
	if !ok {
		return nil, fmt.Errorf("CSR key type %T is not ECDSA: %w", request.PublicKey, errdefs.ErrInvalidArgument)
	}
	template, err := hostTemplate(name, nil, life)
	if err != nil {
		return nil, err
	}
	if err := a.checkExpiry(template); err != nil {
		return nil, err
	}
	return create(template, a.cert, key, a.key)
}

// Certificate returns the CA certificate.
func (a *CA) Certificate() *x509.Certificate { return a.cert }

// EncodeCertificate returns the PEM encoding of cert.
func EncodeCertificate(cert *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: pemCertificate, Bytes: cert.Raw})
}
