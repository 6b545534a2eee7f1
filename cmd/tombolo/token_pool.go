// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"

	poolnode "github.com/tombolo-dev/tombolo/internal/feature/pool/node"
	"github.com/tombolo-dev/tombolo/link/join"
)

// inPool reports whether the flags select a pool.
func (o *tokenOptions) inPool() bool { return o.poolSecret != "" }

// openPool opens the state of the pool in --pool-secret.
func (o *tokenOptions) openPool(p *process) (*poolnode.Store, error) {
	if o.dir != "" {
		return nil, usageError{errors.New("--join-dir and --pool-secret are mutually exclusive: omit one of them")}
	}
	secret, problems := parseNamespacedName("pool-secret", o.poolSecret, "the pool's Secret", false)
	if err := usage(problems); err != nil {
		return nil, err
	}
	client, err := p.poolClient(o.kubeconfig)
	if err != nil {
		return nil, err
	}
	return poolnode.NewStore(client, secret, p.clock), nil
}

func (o *tokenOptions) listPool(ctx context.Context, p *process) error {
	store, err := o.openPool(p)
	if err != nil {
		return err
	}
	return store.WriteTables(ctx, p.stdout)
}

func (o *tokenOptions) revokeInPool(ctx context.Context, p *process, r poolnode.Revocation) (err error) {
	if r.Selectors() != 1 {
		return usageError{errors.New("for a pool, exactly one of node names, --token, --absent and --all is required (see tombolo token list)")}
	}
	if r.Token != "" {
		if r.Token, err = join.ParseID(r.Token); err != nil {
			return usageError{fmt.Errorf("--token: %w", err)}
		}
	}
	store, err := o.openPool(p)
	if err != nil {
		return err
	}
	return store.Revoke(ctx, r, p.stdout)
}
