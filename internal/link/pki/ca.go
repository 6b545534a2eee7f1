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
	"math/big"
	"net"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/util/validation"
)

// The subject organization of a certificate identifies its holder as a host or a node.
const (
	OrganizationHost = "tombolo:hosts"
	OrganizationNode = "tombolo:nodes"
)

// backdating moves NotBefore into the past, so that a new certificate is valid on machines whose clock is behind.
const backdating = 5 * time.Minute

const (
	pemCertificate = "CERTIFICATE"
	pemPrivateKey  = "PRIVATE KEY"
)

// Pair is a PEM-encoded certificate and its private key.
type Pair struct {
	CertificatePEM []byte
	KeyPEM         []byte
}

// CA is an immutable certificate authority.
type CA struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	pair Pair
}

// Lifetime is a certificate's issue time and validity period.
type Lifetime struct {
	From     time.Time
	Validity time.Duration
}

// NewCA creates a self-signed CA with a new key. The name becomes the common name and is informational only.
func NewCA(name string, life Lifetime) (*CA, error) {
	if name == "" {
		return nil, fmt.Errorf("the CA name is empty: %w", errdefs.ErrInvalidArgument)
	}
	template, err := newTemplate(pkix.Name{CommonName: name}, life)
	if err != nil {
		return nil, err
	}
	template.IsCA = true
	template.MaxPathLenZero = true // no intermediate CAs
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	cert, pair, err := sign(template, template, key, key)
	if err != nil {
		return nil, err
	}
	return &CA{cert: cert, key: key, pair: *pair}, nil
}

// ParseCA parses a CA from its PEM-encoded certificate and key.
func ParseCA(certPEM, keyPEM []byte) (*CA, error) {
	block, _ := pem.Decode(certPEM)
	if block == nil || block.Type != pemCertificate {
		return nil, fmt.Errorf("no PEM block %q in the CA certificate: %w", pemCertificate, errdefs.ErrInvalidArgument)
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("parsing the CA certificate: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	if !cert.IsCA {
		return nil, fmt.Errorf("certificate %q is not a CA certificate: %w", cert.Subject.CommonName, errdefs.ErrInvalidArgument)
	}
	key, err := parseKey(keyPEM)
	if err != nil {
		return nil, fmt.Errorf("loading the CA key: %w", err)
	}
	if !key.PublicKey.Equal(cert.PublicKey) {
		return nil, fmt.Errorf("the CA key does not match the CA certificate: %w", errdefs.ErrInvalidArgument)
	}
	return &CA{cert: cert, key: key, pair: Pair{CertificatePEM: certPEM, KeyPEM: keyPEM}}, nil
}

// Extend returns the CA with a certificate that ends at notAfter. The key and the name stay, so the issued certificates remain valid.
func (a *CA) Extend(notAfter time.Time) (*CA, error) {
	template := *a.cert
	template.SerialNumber = nil // crypto/x509 generates one
	template.NotAfter = notAfter
	cert, err := create(&template, &template, &a.key.PublicKey, a.key)
	if err != nil {
		return nil, err
	}
	return &CA{cert: cert, key: a.key, pair: Pair{CertificatePEM: EncodeCertificate(cert), KeyPEM: a.pair.KeyPEM}}, nil
}

// Pair returns the CA's certificate and key. The caller must not modify the bytes.
func (a *CA) Pair() Pair { return a.pair }

// IssueHost issues a host certificate, valid for server authentication only. Its SANs are name and the given DNS names and IP
// addresses.
func (a *CA) IssueHost(name string, addresses []string, life Lifetime) (*Pair, error) {
	template, err := hostTemplate(name, addresses, life)
	if err != nil {
		return nil, err
	}
	return a.issue(template)
}

func hostTemplate(name string, addresses []string, life Lifetime) (*x509.Certificate, error) {
	if err := checkName("host", name); err != nil {
		return nil, err
	}
	dnsNames := []string{name}
	var ips []net.IP
	for _, address := range addresses {
		if ip := net.ParseIP(address); ip != nil {
			ips = append(ips, ip)
			continue
		}
		if problems := validation.IsDNS1123Subdomain(address); len(problems) > 0 {
			return nil, fmt.Errorf("address %q must be an IP address or a DNS name, without a port: %w", address, errdefs.ErrInvalidArgument)
		}
		if address != name {
			dnsNames = append(dnsNames, address)
		}
	}
	template, err := newTemplate(pkix.Name{CommonName: name, Organization: []string{OrganizationHost}}, life)
	if err != nil {
		return nil, err
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	template.DNSNames = dnsNames
	template.IPAddresses = ips
	return template, nil
}

// IssueNode issues a node certificate, valid for client authentication only.
func (a *CA) IssueNode(name string, life Lifetime) (*Pair, error) {
	if err := checkName("node", name); err != nil {
		return nil, err
	}
	template, err := newTemplate(pkix.Name{CommonName: name, Organization: []string{OrganizationNode}}, life)
	if err != nil {
		return nil, err
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	return a.issue(template)
}

// checkExpiry rejects a certificate that would expire after the CA.
func (a *CA) checkExpiry(template *x509.Certificate) error {
	if template.NotAfter.After(a.cert.NotAfter) {
		return fmt.Errorf("the certificate would expire at %s, after its CA (%s); choose a shorter validity: %w",
			template.NotAfter.Format(time.RFC3339), a.cert.NotAfter.Format(time.RFC3339), errdefs.ErrInvalidArgument)
	}
	return nil
}

func (a *CA) issue(template *x509.Certificate) (*Pair, error) {
	if err := a.checkExpiry(template); err != nil {
		return nil, err
	}
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	_, pair, err := sign(template, a.cert, key, a.key)
	return pair, err
}

// sign creates a certificate for key, signed by parentKey, and also returns the certificate and key as a Pair.
func sign(template, parent *x509.Certificate, key, parentKey *ecdsa.PrivateKey) (*x509.Certificate, *Pair, error) {
	cert, err := create(template, parent, &key.PublicKey, parentKey)
	if err != nil {
		return nil, nil, err
	}
	keyPEM, err := encodeKey(key)
	if err != nil {
		return nil, nil, fmt.Errorf("certificate of %q: %w", template.Subject.CommonName, err)
	}
	return cert, &Pair{
		CertificatePEM: EncodeCertificate(cert),
		KeyPEM:         keyPEM,
	}, nil
}

func create(template, parent *x509.Certificate, key *ecdsa.PublicKey, parentKey *ecdsa.PrivateKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key, parentKey)
	if err != nil {
		return nil, fmt.Errorf("signing the certificate of %q: %w", template.Subject.CommonName, err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("parsing the issued certificate of %q: %w", template.Subject.CommonName, err)
	}
	return cert, nil
}

func encodeKey(key *ecdsa.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encoding the key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemPrivateKey, Bytes: der}), nil
}

func parseKey(keyPEM []byte) (*ecdsa.PrivateKey, error) {
	block, _ := pem.Decode(keyPEM)
	if block == nil || block.Type != pemPrivateKey {
		return nil, fmt.Errorf("no PEM block %q: %w", pemPrivateKey, errdefs.ErrInvalidArgument)
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("parsing the key: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	key, ok := parsed.(*ecdsa.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("key type %T is not ECDSA: %w", parsed, errdefs.ErrInvalidArgument)
	}
	return key, nil
}

func newKey() (*ecdsa.PrivateKey, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generating a key: %w", err)
	}
	return key, nil
}

func newTemplate(subject pkix.Name, life Lifetime) (*x509.Certificate, error) {
	if life.Validity <= 0 {
		return nil, fmt.Errorf("validity %s is not positive: %w", life.Validity, errdefs.ErrInvalidArgument)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, fmt.Errorf("generating a serial number: %w", err)
	}
	return &x509.Certificate{
		SerialNumber:          serial,
		Subject:               subject,
		NotBefore:             life.From.Add(-backdating),
		NotAfter:              life.From.Add(life.Validity),
		BasicConstraintsValid: true,
	}, nil
}

// checkName requires a DNS subdomain, as for a Node name. That also makes the name safe to use in a file name.
func checkName(what, name string) error {
	if problems := validation.IsDNS1123Subdomain(name); len(problems) > 0 {
		return fmt.Errorf("%s name %q: %s: %w", what, name, problems[0], errdefs.ErrInvalidArgument)
	}
	return nil
}
