// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
)

// ClientCertificates are certificates that callers of a host may show.
type ClientCertificates struct {
	Roots                                          *x509.CertPool
	Right, Expired, Foreign, WrongUsage, OtherNode tls.Certificate
}

// MakeCertificates issues certificates from the link's CA and from another CA with the same name.
func MakeCertificates(t *testing.T, node *Node) ClientCertificates {
	t.Helper()
	read := func(name string) []byte {
		data, err := os.ReadFile(node.LinkFile(name))
		Must(t, err)
		return data
	}
	authority, err := pki.ParseCA(read("ca.crt"), read("ca.key"))
	Must(t, err)
	stranger, err := pki.NewCA("tombolo", pki.Lifetime{From: time.Now(), Validity: 2 * time.Hour})
	Must(t, err)
	pair := func(p *pki.Pair, err error) tls.Certificate {
		Must(t, err)
		c, err := tls.X509KeyPair(p.CertificatePEM, p.KeyPEM)
		Must(t, err)
		return c
	}
	now := pki.Lifetime{From: time.Now(), Validity: time.Hour}
	past := pki.Lifetime{From: time.Now().Add(-48 * time.Hour), Validity: time.Hour}
	c := ClientCertificates{
		Roots:      x509.NewCertPool(),
		Right:      pair(authority.IssueNode(node.NodeName, now)),
		Expired:    pair(authority.IssueNode(node.NodeName, past)),
		Foreign:    pair(stranger.IssueNode(node.NodeName, now)),
		WrongUsage: pair(authority.IssueHost(node.NodeName, []string{"127.0.0.1"}, now)),
		OtherNode:  pair(authority.IssueNode("other", now)),
	}
	c.Roots.AppendCertsFromPEM(read("ca.crt"))
	return c
}
