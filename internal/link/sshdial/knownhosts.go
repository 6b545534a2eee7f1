// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"
)

// knownHost is what the known_hosts files say about one server. Verification follows OpenSSH instead of package knownhosts, which
// rejects a file for one unusable line, is case-sensitive, matches wildcards only on port 22, and accepts a CA's key as a host key.
type knownHost struct {
	files []string
	// hostname is in lower case. name also has the port, unless that is 22.
	hostname, name string
	// entries match name. portless match only hostname, and apply if entries has no line of the required kind.
	entries, portless []knownEntry
	// revoked holds all @revoked lines, whatever hosts they name.
	revoked []knownEntry
	// skipped describes the first unusable line that matches the server.
	skipped error
}

// knownChecker accepts the keys and certificates that the known_hosts files list for address.
func knownChecker(files []string, address string) (checker, error) {
	address = strings.ToLower(address)
	hostname, _, err := net.SplitHostPort(address)
	if err != nil {
		hostname = address
	}
	h := &knownHost{files: files, hostname: hostname, name: knownhosts.Normalize(address)}
	for _, file := range files {
		if err := h.read(file); err != nil {
			return checker{}, fmt.Errorf("reading --host-ssh-known-hosts: %w: %w", err, errdefs.ErrInvalidArgument)
		}
	}
	return checker{algorithms: h.algorithms(), check: func(address string, _ net.Addr, key ssh.PublicKey) error {
		if err := h.verify(key); err != nil {
			key = plainKey(key)
			return rejection(fmt.Errorf("%s presented the host key %s (%s), %w", address, ssh.FingerprintSHA256(key), key.Type(), err))
		}
		return nil
	}}, nil
}

// trusted returns the lines with the given marker that apply to the server.
func (h *knownHost) trusted(marker string) []knownEntry {
	if entries := withMarker(h.entries, marker); len(entries) > 0 {
		return entries
	}
	return withMarker(h.portless, marker)
}

func withMarker(entries []knownEntry, marker string) []knownEntry {
	return slices.DeleteFunc(slices.Clone(entries), func(e knownEntry) bool { return e.marker != marker })
}

// algorithms returns the host key algorithms that can succeed, certificates first.
func (h *knownHost) algorithms() []string {
	var algorithms []string
	if len(h.trusted(markerCA)) > 0 {
		algorithms = []string{
			ssh.CertAlgoED25519v01, ssh.CertAlgoECDSA256v01, ssh.CertAlgoECDSA384v01, ssh.CertAlgoECDSA521v01,
			ssh.CertAlgoRSASHA512v01, ssh.CertAlgoRSASHA256v01,
		}
	}
	for _, entry := range h.trusted(noMarker) {
		algorithms = append(algorithms, algorithmsOf(entry.key.Type())...)
	}
	if len(withMarker(h.entries, noMarker)) == 0 {
		algorithms = append(algorithms, preferred()...) // complete the key exchange, so that the error can show the server's key
	}
	return unique(algorithms)
}

// verify checks a presented key. A certificate that fails is retried as a plain key. The error continues a sentence about the key.
func (h *knownHost) verify(presented ssh.PublicKey) error {
	key := plainKey(presented)
	certificate, isCertificate := presented.(*ssh.Certificate)
	if entry, ok := findKey(h.revoked, key); ok {
		return fmt.Errorf("which is revoked in %s:%d", entry.file, entry.line)
	}
	var certificateErr error
	if isCertificate {
		if entry, ok := findKey(h.revoked, certificate.SignatureKey); ok {
			return fmt.Errorf("whose CA is revoked in %s:%d", entry.file, entry.line)
		}
		if certificateErr = h.verifyCertificate(certificate); certificateErr == nil {
			return nil
		}
	}
	if _, ok := findKey(h.trusted(noMarker), key); ok {
		return nil
	}
	if certificateErr != nil {
		return fmt.Errorf("whose certificate failed verification against %s: %s", strings.Join(h.files, " and "), printable(certificateErr.Error()))
	}
	return h.explainUnknown(key)
}

func (h *knownHost) verifyCertificate(certificate *ssh.Certificate) error {
	if certificate.CertType != ssh.HostCert {
		return errors.New("it is not a host certificate")
	}
	if _, ok := findKey(h.trusted(markerCA), certificate.SignatureKey); !ok {
		return fmt.Errorf("no @cert-authority line for this host has its CA %s", ssh.FingerprintSHA256(certificate.SignatureKey))
	}
	principal := h.hostname
	if i := slices.IndexFunc(certificate.ValidPrincipals, func(pattern string) bool { return wildcard(pattern, h.hostname) }); i >= 0 {
		principal = certificate.ValidPrincipals[i] // CheckCert knows no wildcards
	}
	return (&ssh.CertChecker{}).CheckCert(principal, certificate)
}

// explainUnknown describes why no line accepts a plain key.
func (h *knownHost) explainUnknown(key ssh.PublicKey) error {
	const compare = "compare on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub"
	if entries := withMarker(h.entries, noMarker); len(entries) > 0 {
		return fmt.Errorf("but line %d of %s has %s: either the host was reinstalled, or this is a man-in-the-middle attack; %s before you replace that line",
			entries[0].line, entries[0].file, ssh.FingerprintSHA256(entries[0].key), compare)
	}
	remedy := fmt.Sprintf("%s, and if the key matches, add the line: %s", compare, knownhosts.Line([]string{h.name}, key))
	if authorities := h.trusted(markerCA); len(authorities) > 0 {
		return fmt.Errorf("but line %d of %s requires a certificate: set HostCertificate in the host's sshd_config, or %s", authorities[0].line, authorities[0].file, remedy)
	}
	files := strings.Join(h.files, " and ")
	if h.skipped != nil {
		return fmt.Errorf("but has no entry in %s (skipped %w): %s", files, h.skipped, remedy)
	}
	return fmt.Errorf("but has no entry in %s: %s", files, remedy)
}

func findKey(entries []knownEntry, key ssh.PublicKey) (knownEntry, bool) {
	blob := key.Marshal()
	for _, entry := range entries {
		if bytes.Equal(plainKey(entry.key).Marshal(), blob) {
			return entry, true
		}
	}
	return knownEntry{}, false
}

// plainKey returns the certified key of a certificate, and any other key unchanged.
func plainKey(key ssh.PublicKey) ssh.PublicKey {
	if certificate, ok := key.(*ssh.Certificate); ok {
		return certificate.Key
	}
	return key
}
