// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
)

// keyReleases is the Secret's key for the record of releases.
const keyReleases = "releases"

func releasesOf(secret *v1.Secret) (r releases, _ error) {
	if data, ok := secret.Data[keyReleases]; ok && json.Unmarshal(data, &r) != nil {
		return releases{}, fmt.Errorf("the key %s of the Secret %s is damaged: restore or remove it: %w", keyReleases, secret.Name, errdefs.ErrFailedPrecondition)
	}
	return r, nil
}

// addReleases merges r into the record of a Secret, and reports whether that changed it.
func addReleases(secret *v1.Secret, r releases) (changed bool, _ error) {
	stored, err := releasesOf(secret)
	if err != nil {
		return false, err
	}
	before, beforeErr := json.Marshal(stored)
	after, err := json.Marshal(stored.merge(r))
	if err := errors.Join(beforeErr, err); err != nil || bytes.Equal(before, after) {
		return false, err
	}
	secret.Data[keyReleases] = after
	return true, nil
}

func (s *Store) record(ctx context.Context, r releases) error {
	return s.updateSecret(ctx, func(secret *v1.Secret) (bool, error) {
		if _, err := s.parseCA(secret); err != nil {
			return false, err
		}
		return addReleases(secret, r)
	})
}

// Release ends a claim and revokes its certificates. The slot's Member then removes the Node and frees the slot. Release can be
// repeated.
func (s *Store) Release(ctx context.Context, index int, claimID, reason string) error {
	var recording error
	err := s.updateSlot(ctx, index, func(slot *Slot) bool {
		claim := slot.Claim
		if !claim.continues(claimID) {
			// The Lease may have lost the claim since the caller read it.
			recording = s.recordMissing(ctx, index, claimID, reason)
			return false
		}
		if claim.Released != "" {
			recording = s.record(ctx, releaseOf(index, claim, claim.Released))
			return false
		}
		// A damaged Secret must not keep a revoked host connected, so the Lease is marked in any case.
		claim.Released, recording = reason, s.record(ctx, releaseOf(index, claim, reason))
		return true
	})
	return errors.Join(err, recording)
}

func (s *Store) recordMissing(ctx context.Context, index int, claimID, reason string) error {
	return s.updateSecret(ctx, func(secret *v1.Secret) (bool, error) {
		stored, err := releasesOf(secret)
		_, caErr := s.parseCA(secret)
		if err := errors.Join(err, caErr); err != nil || stored.Slots[index].reason(claimID, s.clock.Now()) != "" {
			return false, err
		}
		return addReleases(secret, releaseOf(index, &Claim{ID: claimID, Joined: s.clock.Now()}, reason))
	})
}

// RevokeMissing revokes the hosts that no Lease names at present, for example because the pool has shrunk: those that joined with a
// token, or all if token is empty.
func (s *Store) RevokeMissing(ctx context.Context, token string) error {
	if token == "" {
		return s.record(ctx, releases{All: s.clock.Now().Truncate(time.Millisecond)})
	}
	return s.record(ctx, releases{Tokens: []string{token}})
}

// ReleasedTokens returns the IDs of the tokens that have a claim among the recent releases.
func (s *Store) ReleasedTokens(ctx context.Context) (map[string]bool, error) {
	secret, err := s.readSecret(ctx)
	if err != nil {
		return nil, err
	}
	record, err := releasesOf(secret)
	tokens := map[string]bool{}
	for _, slot := range record.Slots {
		for _, r := range slot.Last {
			tokens[tokenOf(r.ID)] = true
		}
	}
	return tokens, err
}
