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
	"strings"
	"time"

	"github.com/containerd/errdefs"
)

const pemRequest = "CERTIFICATE REQUEST"

// poolUnitPrefix precedes the name of a pool in the organizational unit of a host certificate.
const poolUnitPrefix = "tombolo:pool:"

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
	template, err := hostTemplate(name, nil, life)
	if err != nil {
		return nil, err
	}
	return a.signRequest(template, request)
}

// SignPoolHost is like SignHost, but the certificate also names a pool, the claim on one of its slots, and the provider ID and the labels
// of the host's Node, if any.
func (a *CA) SignPoolHost(
	name, pool, claim, providerID string, labels map[string]string, request *x509.CertificateRequest, life Lifetime,
) (*x509.Certificate, error) {
	template, err := hostTemplate(name, nil, life)
	if err != nil {
		return nil, err
	}
	template.Subject.OrganizationalUnit, template.Subject.SerialNumber = []string{poolUnitPrefix + pool}, claim
	if providerID != "" {
		template.Subject.OrganizationalUnit = append(template.Subject.OrganizationalUnit, providerIDUnitPrefix+providerID)
	}
	for key, value := range labels {
		template.Subject.OrganizationalUnit = append(template.Subject.OrganizationalUnit, labelUnitPrefix+key+"="+value)
	}
	return a.signRequest(template, request)
}

const (
	providerIDUnitPrefix = "provider-id "
	labelUnitPrefix      = "label "
)

// LabelsOf returns the labels that SignPoolHost put into cert.
func LabelsOf(cert *x509.Certificate) map[string]string {
	labels := map[string]string{}
	for _, unit := range cert.Subject.OrganizationalUnit {
		if label, ok := strings.CutPrefix(unit, labelUnitPrefix); ok {
			key, value, _ := strings.Cut(label, "=")
			labels[key] = value
		}
	}
	return labels
}

// ProviderIDOf returns the provider ID that SignPoolHost put into cert, or "".
func ProviderIDOf(cert *x509.Certificate) string {
	for _, unit := range cert.Subject.OrganizationalUnit {
		if id, ok := strings.CutPrefix(unit, providerIDUnitPrefix); ok {
			return id
		}
	}
	return ""
}

// PoolOf returns the pool and the claim that SignPoolHost put into cert, or empty strings for any other certificate.
func PoolOf(cert *x509.Certificate) (pool, claim string) {
	for _, unit := range cert.Subject.OrganizationalUnit {
		if pool, ok := strings.CutPrefix(unit, poolUnitPrefix); ok {
			return pool, cert.Subject.SerialNumber
		}
	}
	return "", ""
}

// IssuedAt returns when a CA of this package issued cert, rounded down to a second.
func IssuedAt(cert *x509.Certificate) time.Time { return cert.NotBefore.Add(backdating) }

func (a *CA) signRequest(template *x509.Certificate, request *x509.CertificateRequest) (*x509.Certificate, error) {
	key, ok := request.PublicKey.(*ecdsa.PublicKey)
	if !ok {
		return nil, fmt.Errorf("CSR key type %T is not ECDSA: %w", request.PublicKey, errdefs.ErrInvalidArgument)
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
