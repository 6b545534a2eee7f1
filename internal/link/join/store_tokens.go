// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/containerd/errdefs"
)

// Reasons for rejecting a token.
var (
	errUnknownToken = errors.New("unknown token: it belongs to another node, was deleted, or expired more than a week ago")
	errUsedToken    = errors.New("the token was already used")
	errExpiredToken = errors.New("the token has expired")
)

// CreateToken creates a single-use join token that expires after validity.
func (s *Store) CreateToken(ctx context.Context, validity time.Duration) (Token, error) {
	token := NewToken(s.ca.Certificate())
	return token, s.update(ctx, func(c *Content, now time.Time) error {
		c.Tokens = append(c.Tokens, TokenRecord{ID: token.ID, Hash: token.SecretHash(), Expires: now.Add(validity)})
		return nil
	})
}

// DeleteToken deletes an unused token. It returns NotFound for an unknown ID, and FailedPrecondition for a used token, whose
// certificate would stay valid and whose record shows who used it.
func (s *Store) DeleteToken(ctx context.Context, id string) error {
	return s.update(ctx, func(c *Content, _ time.Time) error {
		i := slices.IndexFunc(c.Tokens, func(t TokenRecord) bool { return t.ID == id })
		if i < 0 {
			return fmt.Errorf("no token %q (see tombolo token list): %w", id, errdefs.ErrNotFound)
		}
		if t := c.Tokens[i]; !t.Used.IsZero() {
			return fmt.Errorf("token %s was already used at %s by %s: revoke its certificate with tombolo token revoke: %w",
				id, t.Used.UTC().Format(time.RFC3339), t.UsedBy, errdefs.ErrFailedPrecondition)
		}
		c.Tokens = slices.Delete(c.Tokens, i, i+1)
		return nil
	})
}

// token returns the record that matches both id and secret.
func (c *Content) token(id string, secret []byte) (*TokenRecord, error) {
	hash := sha256.Sum256(secret)
	i := slices.IndexFunc(c.Tokens, func(t TokenRecord) bool { return t.ID == id })
	if i < 0 || subtle.ConstantTimeCompare(c.Tokens[i].Hash, hash[:]) != 1 {
		return nil, errUnknownToken
	}
	return &c.Tokens[i], nil
}

// redeem marks the token as used and binds it to the CSR's key. It rejects an expired token and one that is bound to another key.
func (t *TokenRecord) redeem(request *x509.CertificateRequest, now time.Time, by string) error {
	key := sha256.Sum256(request.RawSubjectPublicKeyInfo)
	if !t.Used.IsZero() && !bytes.Equal(t.Key, key[:]) {
		return fmt.Errorf("%w at %s by %s; if that was not you, revoke its certificate with tombolo token revoke", errUsedToken, t.Used.UTC().Format(time.RFC3339), t.UsedBy)
	}
	if now.After(t.Expires) {
		return fmt.Errorf("%w (%s): create a new one with tombolo token create", errExpiredToken, t.Expires.UTC().Format(time.RFC3339))
	}
	t.Used, t.UsedBy, t.Key = now, by, key[:]
	return nil
}
