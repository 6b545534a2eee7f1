// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/link/join"
)

// LeaveOptions configure Membership.Leave.
type LeaveOptions struct {
	// Address is the host:port of the pool. It defaults to the addresses that the host has joined or learned.
	Address string
	// Proxy returns the proxy for address, or nil. joinedThrough is the proxy of the join, if there was one.
	Proxy func(address, joinedThrough string) (*url.URL, error)
	// Timeout is how long pods get to terminate.
	Timeout time.Duration
	// Force continues if the drain fails, and passes its error to Warn.
	Force bool
	Warn  func(error)
	// Out receives the progress and the result.
	Out io.Writer
}

// Leave drains the node, frees its slot, and removes its pods and the host's certificate. It can be repeated after an interruption.
// On a copy of the machine that joined, Leave does not contact the pool.
func (m Membership) Leave(ctx context.Context, o LeaveOptions) error {
	cert, err := m.Files.Leaf()
	switch {
	case m.Exists():
	case err == nil:
		return fmt.Errorf("this host is not in a pool: it joined the single node %s; to remove it, drain that node and run tombolo host reset", cert.Subject.CommonName)
	case errdefs.IsNotFound(err):
		return fmt.Errorf("this host is not in a pool: %s does not exist; check --root", m.Files.Pair())
	default:
		return err
	}
	result := "Left the pool."
	if err == nil && m.copied() {
		result = fmt.Sprintf("Another machine joined as %[1]s, so this one was cleaned up only locally, and the slot stays claimed. "+
			"If this machine is not a clone, free the slot with tombolo token revoke %[1]s.", cert.Subject.CommonName)
	} else if !errdefs.IsNotFound(err) { // otherwise, an interrupted run has already freed the slot
		if err := m.drain(ctx, o); err != nil {
			if !o.Force || ctx.Err() != nil {
				return fmt.Errorf("%w\nthe host keeps its pods and its certificate: retry, or set --force to remove them without the pool", err)
			}
			o.Warn(err)
			result = "The Node stays until you run kubectl tombolo remove --force, or for the pool's releaseAfter."
		}
	}
	if err := m.Forget(ctx); err != nil {
		return fmt.Errorf("%w\nrun the command again to finish", err)
	}
	_, err = fmt.Fprintln(o.Out, result, "The node's pods and this host's certificate are removed.")
	return err
}

// drain returns nil once the host no longer holds its slot.
func (m Membership) drain(ctx context.Context, o LeaveOptions) error {
	record, err := m.Read()
	if o.Address == "" && err != nil {
		return fmt.Errorf("the pool's address is unknown (%w): set --connect", err)
	}
	addresses := []string{o.Address}
	if o.Address == "" {
		addresses = m.addresses(record.Address)
	}
	proxies := map[string]*url.URL{}
	for _, address := range addresses {
		proxies[address], err = o.Proxy(address, record.Proxy)
		if err != nil {
			return err
		}
	}
	certificates, err := joinedCertificates(m.Files)
	if err != nil {
		return err
	}
	leave := func(ctx context.Context, mode join.LeaveMode) (join.LeaveStatus, error) {
		return firstResponse(ctx, addresses, func(address string) (join.LeaveStatus, error) {
			return certificates.Leave(ctx, address, proxies[address], mode)
		})
	}
	// The drain checks its timeouts only between steps, and one step tries the addresses of many nodes.
	ctx, cancel := context.WithTimeout(ctx, o.Timeout+2*freeTimeout)
	defer cancel()
	if err := (Drain{Leave: leave, Timeout: o.Timeout, Clock: m.Files.Clock, Progress: o.Out}).Run(ctx); err != nil {
		return fmt.Errorf("leaving the pool at %s: %w", addresses[0], err)
	}
	return nil
}
