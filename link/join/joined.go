// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
)

// Joined returns the host's certificate if the CA that token pins issued it, and reports whether the host joined with this token.
// cert is nil if its key is missing or it has expired by the local clock. Joined cannot detect revocation.
func (f Files) Joined(token Token) (cert *x509.Certificate, byToken bool) {
	ca, err := readCertificate(f.Authority())
	if err != nil || hashOf(ca) != token.caHash {
		return nil, false
	}
	data, err := os.ReadFile(f.Pair())
	if err != nil {
		return nil, false
	}
	pair, err := tls.X509KeyPair(data, data)
	if err != nil || pair.Leaf.CheckSignatureFrom(ca) != nil || f.Clock.Now().After(pair.Leaf.NotAfter) {
		return nil, false
	}
	id, err := os.ReadFile(f.tokenIDFile())
	return pair.Leaf, err == nil && strings.TrimSpace(string(id)) == token.ID
}
