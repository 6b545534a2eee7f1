// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"
)

// claim identifies the host that holds the name. The zero value means that the name is unclaimed.
type claim struct {
	hostID string
	issued time.Time
}

// claimOf returns the claim of a certificate's holder. Without an identity from Options.Check, the public key identifies the host.
func claimOf(cert *x509.Certificate, hostID string) claim {
	if hostID == "" {
		key := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
		hostID = string(key[:])
	}
	return claim{hostID: hostID, issued: cert.NotBefore}
}

// errTaken rejects a host whose certificate is valid for a name that another host holds.
var errTaken = errors.New("another host has this name")

// yield returns an error unless the name may pass to the claim to. The holder can always reconnect. Any other host, including the
// same machine after a new join, must wait until the holder disconnects and needs a newer certificate. This prevents two hosts
// from taking the name in turn.
func (c claim) yield(to claim, connected bool) error {
	switch {
	case c.issued.IsZero() || c.hostID == to.hostID:
		return nil
	case connected:
		return fmt.Errorf("%w and is connected with another certificate: use a unique name for this host, or stop the other host", errTaken)
	case !to.issued.After(c.issued):
		return fmt.Errorf("%w, with a certificate that was issued later: use a unique name or a new certificate for this host", errTaken)
	}
	return nil
}

// checkName verifies that the certificate is valid for the host's name.
func checkName(cert *x509.Certificate, name string) error {
	if cert.VerifyHostname(name) == nil {
		return nil
	}
	names := cert.DNSNames
	if len(names) == 0 {
		names = []string{cert.Subject.CommonName}
	}
	return fmt.Errorf("the node expects reverse://%s (--host), but the host's certificate (--tls-cert-file) has the name %s", name, strings.Join(names, ", "))
}
