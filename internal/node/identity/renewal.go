// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"k8s.io/client-go/util/certificate"
)

// certStatus classifies a certificate for rotation.
type certStatus int

const (
	// unusable means that the certificate is missing, expired or rejected by the API server.
	unusable certStatus = iota
	// overdue means that the certificate is still valid but should already have been rotated.
	overdue
	valid
)

// statusAt returns the status of pair at now. Certificate managers rotate after 70 to 90 percent of the lifetime.
func statusAt(pair *tls.Certificate, now time.Time) certStatus {
	if pair == nil || !now.Before(pair.Leaf.NotAfter) {
		return unusable
	}
	begin, life := pair.Leaf.NotBefore, pair.Leaf.NotAfter.Sub(pair.Leaf.NotBefore)
	if now.Before(begin.Add(life / 10 * 9)) {
		return valid
	}
	return overdue
}

// state is a certificate, which may be nil, and its status.
type state struct {
	pair   *tls.Certificate
	status certStatus
}

// renew runs a certificate manager until ctx is canceled. A manager waits for the rotation deadline on a timer, which stops while
// the machine is suspended, and does not check its certificate in between. renew therefore polls check and replaces the manager
// whenever the status of the current certificate changes.
func (r *requests) renew(ctx context.Context, config certificate.Config, check func() state) error {
	for now := check(); ctx.Err() == nil; {
		known, config := now, config
		if known.status == unusable {
			r.logger.Info("Requesting a certificate", "for", r.what)
			config.CertificateStore = withoutPair{config.CertificateStore}
		}
		manager, err := certificate.NewManager(&config)
		if err != nil {
			return fmt.Errorf("creating the certificate manager for the %s: %w", r.what, err)
		}
		manager.Start()
		r.monitor(ctx, func() bool {
			if now = check(); now.pair != known.pair {
				known = now // the manager rotated the certificate
			}
			return now == known
		})
		manager.Stop()
		if known.status == unusable && now.status != unusable {
			r.reset() // the clock was wrong, so no new certificate is needed
		}
	}
	return nil
}

// withoutPair is a store that hides its key pair, so that a certificate manager requests a new certificate immediately.
type withoutPair struct{ certificate.Store }

// Current returns a NoCertKeyError.
func (withoutPair) Current() (*tls.Certificate, error) { return nil, errNoPair() }
