// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/download"
	"github.com/tombolo-dev/tombolo/internal/feature/pool/joinscript"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
	"github.com/tombolo-dev/tombolo/link/join"
)

const (
	// tokenKeyPrefix precedes a token's ID in the Secret's keys.
	tokenKeyPrefix = "token-"
	// tokenRetention is how long an expired token is kept, so that a host can be told that it expired.
	tokenRetention = 7 * 24 * time.Hour
)

var (
	errUnknownToken = errors.New("unknown token: it was deleted, or expired more than a week ago; create a new one with tombolo token create")
	errExpiredToken = errors.New("the token has expired")
)

// Token is the stored form of a join token.
type Token struct {
	ID string `json:"-"`
	// Hash is the SHA-256 hash of the secret.
	Hash    []byte    `json:"hash"`
	Expires time.Time `json:"expires"`
}

// tokensOf returns the tokens in the order of their IDs. A damaged record has no hash, so it matches no secret.
func tokensOf(secret *v1.Secret) (tokens []Token) {
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if id, ok := strings.CutPrefix(key, tokenKeyPrefix); ok {
			var token Token
			if json.Unmarshal(secret.Data[key], &token) != nil {
				token = Token{}
			}
			token.ID = id
			tokens = append(tokens, token)
		}
	}
	return tokens
}

// Tokens returns all tokens, including recently expired ones.
func (s *Store) Tokens(ctx context.Context) ([]Token, error) {
	secret, err := s.readSecret(ctx)
	if err != nil {
		return nil, err
	}
	return tokensOf(secret), nil
}

// CreateToken creates a token with which any number of hosts can join until it expires.
func (s *Store) CreateToken(ctx context.Context, validity time.Duration) (token join.Token, err error) {
	err = s.updateSecret(ctx, func(secret *v1.Secret) (bool, error) {
		ca, err := s.parseCA(secret)
		if err != nil {
			return false, err
		}
		if token, err = join.NewToken(ca.Certificate()); err != nil {
			return false, err
		}
		for _, old := range tokensOf(secret) {
			if s.clock.Since(old.Expires) > tokenRetention {
				delete(secret.Data, tokenKeyPrefix+old.ID)
			}
		}
		secret.Data[tokenKeyPrefix+token.ID], err = json.Marshal(Token{Hash: token.SecretHash(), Expires: s.clock.Now().Add(validity)})
		return true, err
	})
	return token, err
}

// Invite creates a token, and returns it with everything else that the join line needs. flags are for "tombolo host install".
func (s *Store) Invite(ctx context.Context, validity time.Duration, at endpoint.Endpoint, flags ...string) (none joinscript.Invitation, _ error) {
	if err := joinscript.CheckFlags(flags); err != nil {
		return none, err
	}
	secret, err := s.readSecret(ctx)
	if err != nil {
		return none, err
	}
	ca, err := s.parseCA(secret)
	if err != nil {
		return none, err
	}
	identity, err := download.NewIdentity(ca)
	if err != nil {
		return none, err
	}
	token, err := s.CreateToken(ctx, validity)
	return joinscript.Invitation{Token: token, Endpoint: at, Pin: identity.Pin, Flags: flags}, err
}

// DeleteToken stops further joins with a token. Hosts that joined with it keep their slots. It returns NotFound for an unknown ID.
func (s *Store) DeleteToken(ctx context.Context, id string) error {
	return s.updateSecret(ctx, func(secret *v1.Secret) (bool, error) {
		if _, ok := secret.Data[tokenKeyPrefix+id]; !ok {
			return false, fmt.Errorf("no token %q (see tombolo token list): %w", id, errdefs.ErrNotFound)
		}
		delete(secret.Data, tokenKeyPrefix+id)
		return true, nil
	})
}

// checkToken returns nil if one of tokens has this ID and secret, and has not expired.
func checkToken(tokens []Token, id string, secret []byte, now time.Time) error {
	hash := sha256.Sum256(secret)
	i := slices.IndexFunc(tokens, func(t Token) bool { return t.ID == id })
	if i < 0 || subtle.ConstantTimeCompare(tokens[i].Hash, hash[:]) != 1 {
		return errUnknownToken
	}
	if now.After(tokens[i].Expires) {
		return fmt.Errorf("%w (%s): create a new one with tombolo token create", errExpiredToken, tokens[i].Expires.UTC().Format(time.RFC3339))
	}
	return nil
}
