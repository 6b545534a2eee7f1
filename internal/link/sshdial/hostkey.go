// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/crypto/ssh"
)

// fingerprintPrefix starts a fingerprint in ssh-keygen's format.
const fingerprintPrefix = "SHA256:"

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
		return rejection(fmt.Errorf("%s presented the host key %s (%s), not the pinned %s: either another of its keys was pinned, or this is a man-in-the-middle attack; "+
			"compare on the host with ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub", address, presented, key.Type(), strings.Join(wanted, " or ")))
	}
	return c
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
