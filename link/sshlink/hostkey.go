// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshlink

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"
)

// fingerprintPrefix starts a fingerprint in ssh-keygen's format.
const fingerprintPrefix = "SHA256:"

// HostKeys lists the trusted host keys. Host key verification cannot be disabled.
type HostKeys struct {
	// KnownFiles are OpenSSH known_hosts files. They are reread for each connection.
	KnownFiles []string
	// Pinned lists the target's keys as fingerprints (SHA256:...) or public keys (ssh-ed25519 AAAA...). If it is set, KnownFiles
	// is ignored for the target. Jump hosts are always verified against KnownFiles.
	Pinned []string
}

// PinnedKey is a parsed entry of HostKeys.Pinned.
type PinnedKey struct {
	fingerprint string
	key         ssh.PublicKey // nil if only the fingerprint is known
}

// ParsePinnedKey parses a fingerprint or a public key. Errors are InvalidArgument.
func ParsePinnedKey(text string) (PinnedKey, error) {
	if digest, ok := strings.CutPrefix(text, fingerprintPrefix); ok {
		sum, err := base64.RawStdEncoding.Strict().DecodeString(strings.TrimRight(digest, "="))
		if err != nil || len(sum) != sha256.Size {
			return PinnedKey{}, fmt.Errorf("%q is not a valid fingerprint: must be SHA256: and 43 characters, as ssh-keygen -lf prints: %w", text, errdefs.ErrInvalidArgument)
		}
		// Re-encode the digest, because the decoder ignores line breaks in the text.
		return PinnedKey{fingerprint: fingerprintPrefix + base64.RawStdEncoding.EncodeToString(sum)}, nil
	}
	key, _, _, rest, err := ssh.ParseAuthorizedKey([]byte(text))
	if err != nil || len(bytes.TrimSpace(rest)) > 0 {
		return PinnedKey{}, fmt.Errorf("%q is neither a fingerprint (SHA256:...) nor a public key (ssh-ed25519 AAAA...): %w", text, errdefs.ErrInvalidArgument)
	}
	if _, ok := key.(*ssh.Certificate); ok {
		return PinnedKey{}, fmt.Errorf("%q is a certificate: pin the key itself, or list its CA as @cert-authority in a known_hosts file: %w", text, errdefs.ErrInvalidArgument)
	}
	return PinnedKey{fingerprint: ssh.FingerprintSHA256(key), key: key}, nil
}

// hostKeyError is a failed host key verification.
type hostKeyError struct{ error }

func (e hostKeyError) Unwrap() error             { return e.error }
func (hostKeyError) backoffLimit() time.Duration { return maxBackoff }

// checker verifies the host key of one server.
type checker struct {
	// algorithms are offered in the handshake, so that a server with several keys presents a known one.
	algorithms []string
	check      ssh.HostKeyCallback
}

// preferred returns the host key algorithms to offer when the key type is unknown, in OpenSSH's order.
func preferred() []string {
	return []string{
		ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521,
		ssh.KeyAlgoSKED25519, ssh.KeyAlgoSKECDSA256, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256,
	}
}

// algorithmsOf returns the signature algorithms for a key type, excluding SHA-1.
func algorithmsOf(keyType string) []string {
	if keyType == ssh.KeyAlgoRSA {
		return []string{ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256}
	}
	return []string{keyType}
}

// pinnedChecker accepts only the pinned keys.
func pinnedChecker(pinned []PinnedKey) checker {
	var c checker
	for _, pin := range pinned {
		if pin.key == nil {
			c.algorithms = preferred()
			break
		}
		c.algorithms = append(c.algorithms, algorithmsOf(pin.key.Type())...)
	}
	c.algorithms = unique(c.algorithms)
	c.check = func(address string, _ net.Addr, key ssh.PublicKey) error {
		presented := ssh.FingerprintSHA256(key)
		var wanted []string
		for _, pin := range pinned {
			if pin.fingerprint == presented {
				return nil
			}
			wanted = append(wanted, pin.fingerprint)
		}
		return hostKeyError{fmt.Errorf("%s presented the host key %s (%s), not the pinned %s: either another of its keys was pinned, or this is a man-in-the-middle attack; "+
			"compare on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub", address, presented, key.Type(), strings.Join(wanted, " or "))}
	}
	return c
}

// knownChecker accepts the keys that the known_hosts files list for address.
func knownChecker(files []string, address string) (checker, error) {
	known, err := knownhosts.New(files...)
	if err != nil {
		return checker{}, fmt.Errorf("reading --host-ssh-known-hosts: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	// Package knownhosts has no lookup function, but its error for a key that cannot match lists the known keys.
	algorithms := certificateAlgorithms(files, address)
	probe, err := ssh.NewPublicKey(ed25519.PublicKey(make([]byte, ed25519.PublicKeySize)))
	if err != nil {
		return checker{}, err
	}
	if mismatch := (*knownhosts.KeyError)(nil); errors.As(known(address, peer(address), probe), &mismatch) {
		for _, want := range mismatch.Want {
			algorithms = append(algorithms, algorithmsOf(want.Key.Type())...)
		}
	}
	if len(algorithms) == 0 {
		algorithms = preferred() // complete the key exchange, so that the error can show the server's key
	}
	return checker{algorithms: unique(algorithms), check: func(address string, _ net.Addr, key ssh.PublicKey) error {
		if err := known(address, peer(address), key); err != nil {
			return hostKeyError{explainUnknown(err, files, address, key)}
		}
		return nil
	}}, nil
}

// explainUnknown describes why the known_hosts files reject a key.
func explainUnknown(err error, files []string, address string, key ssh.PublicKey) error {
	presented := fmt.Sprintf("%s presented the host key %s (%s)", address, ssh.FingerprintSHA256(key), key.Type())
	fileList := strings.Join(files, " and ")
	var mismatch *knownhosts.KeyError
	var revoked *knownhosts.RevokedError
	switch {
	case errors.As(err, &revoked):
		return fmt.Errorf("%s, which is revoked in %s:%d", presented, revoked.Revoked.Filename, revoked.Revoked.Line)
	case errors.As(err, &mismatch) && len(mismatch.Want) == 0:
		return fmt.Errorf("%s, but has no entry in %s: compare on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub, and if the key matches, add the line: %s",
			presented, fileList, knownhosts.Line([]string{knownhosts.Normalize(address)}, key))
	case errors.As(err, &mismatch):
		want := mismatch.Want[0]
		return fmt.Errorf("%s, but line %d of %s has %s: either the host was reinstalled, or this is a man-in-the-middle attack; "+
			"compare on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub before you replace that line",
			presented, want.Line, want.Filename, ssh.FingerprintSHA256(want.Key))
	default:
		return fmt.Errorf("%s, which failed verification against %s: %w", presented, fileList, err)
	}
}

// certificateAlgorithms returns the certificate algorithms if a @cert-authority line matches address. It ignores read errors,
// because the caller has just read the files.
func certificateAlgorithms(files []string, address string) []string {
	for _, file := range files {
		rest, err := os.ReadFile(file)
		for err == nil {
			var marker string
			var hosts []string
			if marker, hosts, _, _, rest, err = ssh.ParseKnownHosts(rest); err == nil && marker == "cert-authority" && matches(hosts, address) {
				return []string{
					ssh.CertAlgoED25519v01, ssh.CertAlgoECDSA256v01, ssh.CertAlgoECDSA384v01, ssh.CertAlgoECDSA521v01,
					ssh.CertAlgoRSASHA512v01, ssh.CertAlgoRSASHA256v01,
				}
			}
		}
	}
	return nil
}

// matches reports whether known_hosts patterns match an address. It only selects algorithms and plays no part in verification.
func matches(patterns []string, address string) bool {
	normal := knownhosts.Normalize(address)
	matched := false
	for _, pattern := range patterns {
		pattern, negated := strings.CutPrefix(pattern, "!")
		if !wildcard(pattern, normal) {
			continue
		}
		if negated {
			return false
		}
		matched = true
	}
	return matched
}

// wildcard matches text against a pattern with * and ?.
func wildcard(pattern, text string) bool {
	for ; pattern != ""; pattern, text = pattern[1:], text[1:] {
		if pattern[0] == '*' {
			for i := range len(text) + 1 {
				if wildcard(pattern[1:], text[i:]) {
					return true
				}
			}
			return false
		}
		if text == "" || pattern[0] != '?' && pattern[0] != text[0] {
			return false
		}
	}
	return text == ""
}

func unique(list []string) []string {
	var out []string
	for _, each := range list {
		if !slices.Contains(out, each) {
			out = append(out, each)
		}
	}
	return out
}

// peer is a host:port as a net.Addr.
type peer string

// Network returns "tcp".
func (peer) Network() string { return "tcp" }

// String returns host:port.
func (p peer) String() string { return string(p) }
