// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/containerd/errdefs"

	poolnode "github.com/tombolo-dev/tombolo/internal/feature/pool/node"
	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/link/safetext"
)

const (
	defaultPoolTokenValidity = 24 * time.Hour
	maxPoolTokenValidity     = 365 * 24 * time.Hour
)

// inPool reports whether the flags select a pool.
func (o *tokenOptions) inPool() bool { return o.poolSecret != "" }

// openPool opens the state of the pool in --pool-secret.
func (o *tokenOptions) openPool(p *process) (*poolnode.Store, error) {
	if o.dir != "" {
		return nil, usageError{errors.New("--join-dir and --pool-secret are mutually exclusive: omit one of them")}
	}
	secret, problems := parsePoolSecret(o.poolSecret)
	if err := usage(problems); err != nil {
		return nil, err
	}
	client, err := p.poolClient(o.kubeconfig)
	if err != nil {
		return nil, err
	}
	return poolnode.NewStore(client, secret, p.clock), nil
}

// readPool returns the tokens and the slots of a pool.
func readPool(ctx context.Context, store *poolnode.Store) ([]poolnode.Token, []poolnode.Slot, error) {
	tokens, err := store.Tokens(ctx)
	if err != nil {
		return nil, nil, err
	}
	slots, err := store.Slots(ctx)
	return tokens, slots, err
}

func (o *tokenOptions) listPool(ctx context.Context, p *process) error {
	store, err := o.openPool(p)
	if err != nil {
		return err
	}
	tokens, slots, err := readPool(ctx, store)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(p.stdout, describePool(tokens, slots, p.clock.Now()))
	return err
}

// describePool formats the tokens and the claimed slots as tables.
func describePool(tokens []poolnode.Token, slots []poolnode.Slot, now time.Time) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "TOKEN\tSTATE\tEXPIRES")
	for _, t := range tokens {
		state := "valid"
		if now.After(t.Expires) {
			state = "expired"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\n", t.ID, state, t.Expires.UTC().Format(time.RFC3339))
	}
	_ = table.Flush() // writing to memory cannot fail
	fmt.Fprintln(table, "\nNODE\tSTATE\tHOSTNAME\tADDRESS\tTOKEN\tJOINED")
	claimed := claimedSlots(slots)
	for _, slot := range claimed {
		c := slot.Claim
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", cmp.Or(c.Node, fmt.Sprintf("(slot %d)", slot.Index)), slotState(slot),
			cmp.Or(safetext.Short(c.Hostname), "<none>"), cmp.Or(c.Peer, "<none>"), cmp.Or(c.Token, "<none>"), c.Joined.UTC().Format(time.RFC3339))
	}
	_ = table.Flush()
	fmt.Fprintf(&text, "\n%d of %d slots are claimed\n", len(claimed), len(slots))
	return text.String()
}

// slotState describes a slot that has a claim.
func slotState(slot poolnode.Slot) string {
	switch c := slot.Claim; {
	case c.ID == "":
		return "unreadable"
	case c.Released != "":
		return "releasing"
	case c.Lost:
		return "reserved"
	case slot.Absent:
		return "absent"
	}
	return "claimed"
}

func claimedSlots(slots []poolnode.Slot) []poolnode.Slot {
	return slices.DeleteFunc(slices.Clone(slots), func(s poolnode.Slot) bool { return s.Claim == nil })
}

// revocation selects what "tombolo token revoke" revokes in a pool.
type revocation struct {
	nodes []string
	token string
	all   bool
	// absent selects the hosts that are disconnected.
	absent bool
}

// selectors counts the ways in which r selects hosts.
func (r revocation) selectors() (n int) {
	for _, set := range []bool{len(r.nodes) > 0, r.token != "", r.all, r.absent} {
		if set {
			n++
		}
	}
	return n
}

func (o *tokenOptions) revokeInPool(ctx context.Context, p *process, r revocation) (err error) {
	if r.selectors() != 1 {
		return usageError{errors.New("for a pool, exactly one of node names, --token, --absent and --all is required (see tombolo token list)")}
	}
	if r.token != "" {
		if r.token, err = join.ParseID(r.token); err != nil {
			return usageError{fmt.Errorf("--token: %w", err)}
		}
	}
	store, err := o.openPool(p)
	if err != nil {
		return err
	}
	return r.run(ctx, store, p.stdout)
}

// run deletes the selected tokens and releases the selected slots. It can be repeated.
func (r revocation) run(ctx context.Context, store *poolnode.Store, out io.Writer) error {
	// The tokens go first, so that a revoked host cannot join again in between.
	deleted, err := r.deleteTokens(ctx, store, out)
	if err != nil {
		return err
	}
	slots, err := store.Slots(ctx)
	if err != nil {
		return err
	}
	if slots, err = r.selectSlots(slots); err != nil {
		return err
	}
	var errs []error
	if r.all || r.token != "" { // also for a token that is already deleted
		errs = append(errs, store.RevokeMissing(ctx, r.token))
	}
	if r.token != "" && deleted == 0 && len(slots) == 0 {
		return fmt.Errorf("the pool has no token %s and no host that joined with it: see tombolo token list", r.token)
	}
	reason, nothing := poolnode.ReasonRevoked, "the pool has no tokens and no hosts"
	if r.absent {
		reason, nothing = poolnode.ReasonAbsent, "no host of the pool is absent"
	}
	for _, slot := range slots {
		if err := store.Release(ctx, slot.Index, slot.Claim.ID, reason); err != nil {
			errs = append(errs, fmt.Errorf("revoking node %s: %w", slot.Claim.Node, err))
			continue
		}
		fmt.Fprintf(out, "node %s revoked\n", slot.Claim.Node)
	}
	if deleted == 0 && len(slots) == 0 {
		fmt.Fprintln(out, nothing)
	}
	return errors.Join(errs...)
}

func (r revocation) deleteTokens(ctx context.Context, store *poolnode.Store, out io.Writer) (deleted int, err error) {
	tokens, err := store.Tokens(ctx)
	if err != nil {
		return 0, err
	}
	for _, t := range tokens {
		if !r.all && t.ID != r.token {
			continue
		}
		if err := store.DeleteToken(ctx, t.ID); err != nil && !errdefs.IsNotFound(err) {
			return deleted, err
		}
		deleted++
		fmt.Fprintf(out, "token %s deleted\n", t.ID)
	}
	return deleted, nil
}

// selectSlots returns the claimed slots that r selects. It fails if a named node has no host.
func (r revocation) selectSlots(slots []poolnode.Slot) ([]poolnode.Slot, error) {
	slots = claimedSlots(slots)
	for _, node := range r.nodes {
		if !slices.ContainsFunc(slots, func(s poolnode.Slot) bool { return s.Claim.Node == node }) {
			return nil, fmt.Errorf("no host of this pool is node %q, so nothing was revoked: see tombolo token list", node)
		}
	}
	return slices.DeleteFunc(slots, func(s poolnode.Slot) bool {
		return !r.all && (!r.absent || !s.Absent) && !slices.Contains(r.nodes, s.Claim.Node) && (r.token == "" || s.Claim.Token != r.token)
	}), nil
}
