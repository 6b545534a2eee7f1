// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	"github.com/prometheus/client_golang/prometheus/testutil"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
)

// review is a host connection whose certificate is rechecked periodically.
type review struct {
	acceptor *Acceptor
	clock    *clocktesting.FakeClock
	node     net.Conn
	log      *strings.Builder
}

func newReview(t *testing.T, until func(string) (time.Time, error)) *review {
	t.Helper()
	life := pki.Lifetime{From: time.Now(), Validity: time.Hour}
	authority, err := pki.NewCA("test", pki.Lifetime{From: time.Now(), Validity: 2 * time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	pair := func(p *pki.Pair, err error) tls.Certificate {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		c, err := tls.X509KeyPair(p.CertificatePEM, p.KeyPEM)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &review{clock: clocktesting.NewFakeClock(time.Now()), log: &strings.Builder{}}
	r.acceptor = Listen(Options{
		Listener: listener, Name: "edge-1", Until: until, Clock: r.clock, Logger: slog.New(slog.NewTextHandler(r.log, nil)),
		Check: func(*x509.Certificate) (string, error) { return "a", nil },
		TLS: &tls.Config{
			MinVersion: tls.VersionTLS13, NextProtos: []string{Protocol}, ClientAuth: tls.RequireAnyClientCert,
			Certificates: []tls.Certificate{pair(authority.IssueNode("edge-1", life))},
		},
		Explain: error.Error,
	})
	t.Cleanup(r.acceptor.Close)
	host, err := tls.Dial("tcp", listener.Addr().String(), &tls.Config{
		InsecureSkipVerify: true, NextProtos: []string{Protocol}, Certificates: []tls.Certificate{pair(authority.IssueHost("edge-1", nil, life))},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = host.Close() })
	if _, err := ReadGreeting(host); err != nil {
		t.Fatal(err)
	}
	if r.node, err = r.acceptor.Dial(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.node.Close() })
	return r
}

// pass advances the clock once the acceptor is waiting on it.
func (r *review) pass(duration time.Duration) {
	for !r.clock.HasWaiters() {
		time.Sleep(time.Millisecond)
	}
	r.clock.Step(duration)
}

// after lets time pass and returns why the connection was closed.
func (r *review) after(t *testing.T, pass time.Duration) error {
	t.Helper()
	r.pass(pass)
	_, err := r.node.Read(make([]byte, 1))
	return err
}

func TestConnectionOutlivesItsCertificateAfterRenewal(t *testing.T) {
	renewed := time.Now().Add(2 * time.Hour)
	asked := make(chan string, 10)
	var unreadable atomic.Bool
	r := newReview(t, func(hostID string) (time.Time, error) {
		asked <- hostID
		if unreadable.Load() {
			return time.Time{}, errors.New("the disk is gone")
		}
		return renewed, nil
	})
	r.pass(90 * time.Minute)
	if hostID := <-asked; hostID != "a" {
		t.Errorf("looked up %q", hostID)
	}
	r.pass(0) // the result has been handled once the next wait has started
	if r.acceptor.newest() == nil {
		t.Fatal("it was closed when its original certificate expired")
	}
	unreadable.Store(true) // the last known result still applies
	if err := r.after(t, time.Hour); !errors.Is(err, errExpired) {
		t.Errorf("it was closed with %v", err)
	}
	r.acceptor.Close()
	if n := testutil.ToFloat64(r.acceptor.metrics.refused.WithLabelValues(refusedRevoked)); n != 0 || !strings.Contains(r.log.String(), "expired without being renewed") {
		t.Errorf("counted %v: %s", n, r.log)
	}
}

func TestRevokedHostConnectionIsClosed(t *testing.T) {
	r := newReview(t, func(string) (time.Time, error) {
		return time.Time{}, fmt.Errorf("gone: %w", errdefs.ErrPermissionDenied)
	})
	if err := r.after(t, revalidatePeriod); !errors.Is(err, errRevoked) {
		t.Errorf("it was closed with %v", err)
	}
	r.acceptor.Close()
	if n := testutil.ToFloat64(r.acceptor.metrics.refused.WithLabelValues(refusedRevoked)); n != 1 {
		t.Errorf("counted %v", n)
	}
}
