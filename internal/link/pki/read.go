// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/containerd/errdefs"
)

// maxFileBytes is larger than a bundle of all public CAs.
const maxFileBytes = 4 << 20

// NamedFile is a file path and the name that errors use for it, such as its flag.
type NamedFile struct{ Name, Path string }

func (f NamedFile) read() ([]byte, error) {
	data, err := ReadFile(f.Path)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", f.Name, err)
	}
	return data, nil
}

// ReadPair reads a certificate and its key. The error has one line per unreadable file, or is InvalidArgument if the files are not
// a valid key pair.
func ReadPair(certificate, key NamedFile) (tls.Certificate, error) {
	certificatePEM, err := certificate.read()
	keyPEM, keyErr := key.read()
	if err := errors.Join(err, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(certificatePEM, keyPEM)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("%s %s and %s %s: %w: %w", certificate.Name, certificate.Path, key.Name, key.Path, err, errdefs.ErrInvalidArgument)
	}
	return pair, nil
}

// ReadAuthorities reads the CA bundle that verifies peers. A bundle without a CA certificate is an InvalidArgument error that
// includes remedy, because a leaf certificate used as a root would trust only that one peer.
func ReadAuthorities(file NamedFile, remedy string) (*x509.CertPool, error) {
	data, err := file.read()
	if err != nil {
		return nil, err
	}
	pool, err := parseCABundle(data)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s: %w", file.Name, file.Path, err, remedy, errdefs.ErrInvalidArgument)
	}
	return pool, nil
}

// ReadFile reads a certificate or key file of bounded size. Errors include the path.
func ReadFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	if err == nil && len(data) > maxFileBytes {
		err = fmt.Errorf("%s is larger than %d bytes, too large for a certificate or key file", path, maxFileBytes)
	}
	return data, err
}

func parseCABundle(data []byte) (*x509.CertPool, error) {
	pool, authorities, other := x509.NewCertPool(), 0, ""
	var parseErr error
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != pemCertificate {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			parseErr = err // a bundle may contain a CA that crypto/x509 cannot parse
			continue
		}
		pool.AddCert(cert)
		if IsAuthority(cert) {
			authorities++
		} else {
			other = cert.Subject.String()
		}
	}
	switch {
	case authorities > 0:
		return pool, nil
	case other != "":
		return nil, fmt.Errorf("the file contains the certificate %q but no CA certificate", other)
	case parseErr != nil:
		return nil, fmt.Errorf("the file contains a malformed certificate: %w", parseErr)
	default:
		return nil, errors.New("the file contains no certificate")
	}
}

// IsAuthority reports whether cert can act as a CA. Certificates before X.509 v3 have no basic constraints and always can.
func IsAuthority(cert *x509.Certificate) bool {
	return cert.Version < 3 || cert.BasicConstraintsValid && cert.IsCA
}
