// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"github.com/containerd/errdefs"
)

const (
	tokenPrefix = "tombolo1"
	idBytes     = 6
	secretBytes = 24
	// expectedSyntax describes a token in error messages.
	expectedSyntax = "tombolo1.ID.SECRET.HASH, as tombolo token create prints it"
)

var encoding = base64.RawURLEncoding

// Token is a join token: single-use for a node, reusable for a pool. Its Text contains the secret and must not be logged.
type Token struct {
	// ID is safe to log.
	ID     string
	secret [secretBytes]byte
	// caHash pins the public key of the node's CA.
	caHash [sha256.Size]byte
}

// NewToken generates a token that pins a CA. The token is valid only where the caller records its ID and SecretHash.
func NewToken(ca *x509.Certificate) Token {
	t := Token{ID: NewID(), caHash: hashOf(ca)}
	_, _ = rand.Read(t.secret[:]) // crypto/rand.Read never fails
	return t
}

// NewID generates the ID of a token. It is hex, which cannot start with "-" and be parsed as a flag.
func NewID() string {
	id := make([]byte, idBytes)
	_, _ = rand.Read(id)
	return hex.EncodeToString(id)
}

func hashOf(ca *x509.Certificate) [sha256.Size]byte {
	return sha256.Sum256(ca.RawSubjectPublicKeyInfo)
}

// Pin returns the SHA-256 hash of the public key of the CA that the token pins.
func (t Token) Pin() [sha256.Size]byte { return t.caHash }

// SecretHash returns the SHA-256 hash of the token's secret.
func (t Token) SecretHash() []byte {
	hash := sha256.Sum256(t.secret[:])
	return hash[:]
}

// Text returns the complete token, including the secret.
func (t Token) Text() string {
	return strings.Join([]string{tokenPrefix, t.ID, encoding.EncodeToString(t.secret[:]), encoding.EncodeToString(t.caHash[:])}, ".")
}

// String returns the token's prefix and ID, without the secret.
func (t Token) String() string { return tokenPrefix + "." + t.ID }

// ParseToken parses a token. Errors are InvalidArgument and never contain the secret.
func ParseToken(text string) (Token, error) {
	var t Token
	parts := strings.Split(text, ".")
	if len(parts) != 4 || parts[0] != tokenPrefix {
		return t, fmt.Errorf("not a join token: must be %s: %w", expectedSyntax, errdefs.ErrInvalidArgument)
	}
	if !isID(parts[1]) {
		return t, fmt.Errorf("the token is truncated or malformed: must be %s: %w", expectedSyntax, errdefs.ErrInvalidArgument)
	}
	for i, into := range [][]byte{t.secret[:], t.caHash[:]} {
		data, err := encoding.Strict().DecodeString(parts[i+2])
		if err != nil || len(data) != len(into) {
			return Token{}, fmt.Errorf("the token is truncated or malformed: must be %s: %w", expectedSyntax, errdefs.ErrInvalidArgument)
		}
		copy(into, data)
	}
	t.ID = parts[1]
	return t, nil
}

// ParseInvitation splits TOKEN@host:port into the token and the node's address.
func ParseInvitation(text string) (Token, string, error) {
	token, endpoint, ok := strings.Cut(text, "@")
	if !ok || endpoint == "" {
		return Token{}, "", fmt.Errorf("the node address is missing: must be TOKEN@host:port: %w", errdefs.ErrInvalidArgument)
	}
	t, err := ParseToken(token)
	return t, endpoint, err
}

// ParseID returns the token ID from an ID, a token or TOKEN@host:port. Errors are InvalidArgument and never quote input that is
// long enough to be a secret.
func ParseID(text string) (string, error) {
	id := text
	if rest, ok := strings.CutPrefix(text, tokenPrefix+"."); ok {
		id, _, _ = strings.Cut(rest, ".")
	}
	if isID(id) {
		return id, nil
	}
	if len(id) > hex.EncodedLen(idBytes) {
		return "", fmt.Errorf("invalid token ID: use an ID from tombolo token list: %w", errdefs.ErrInvalidArgument)
	}
	return "", fmt.Errorf("invalid token ID %q: use an ID from tombolo token list: %w", id, errdefs.ErrInvalidArgument)
}

func isID(text string) bool {
	id, err := hex.DecodeString(text)
	return err == nil && len(id) == idBytes && strings.ToLower(text) == text
}

// tokenPattern matches complete and truncated tokens.
var tokenPattern = regexp.MustCompile(`\b(` + tokenPrefix + `\.[0-9a-f]*)\.[A-Za-z0-9_.-]+`)

// Redact removes the secret part of every join token in text.
func Redact(text string) string { return tokenPattern.ReplaceAllString(text, "$1.…") }
