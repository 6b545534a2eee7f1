// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"

	poolhost "github.com/tombolo-dev/tombolo/internal/feature/pool/host"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/link/pki"
)

// joiner gets the host a certificate with one token. A token does not show whether a node or a pool issued it; only the certificate does.
type joiner struct {
	options *hostJoinOptions
	token   join.Token
	proxy   *url.URL
	member  poolhost.Membership
	retrier poolhost.Retrier
	out     io.Writer
}

// join returns nil once the host has a certificate from the token's issuer. It is idempotent.
func (j joiner) join(ctx context.Context) error {
	files, name := j.member.Files, j.options.name
	if j.member.Exists() {
		if held, err := j.keepSlot(ctx); held || err != nil {
			return err
		}
		fmt.Fprintln(j.out, "The host no longer holds a slot in its pool. Removing the pods of the former node.")
		if err := j.member.Forget(ctx); err != nil {
			return err
		}
	} else if cert, byToken := files.Joined(j.token); byToken && (name == "" || name == cert.Subject.CommonName) {
		return j.printResult("The host already joined with this token. To get a new certificate, join with a new token (tombolo token create).\n")
	}
	id, err := j.requestCertificate(ctx)
	if err != nil {
		return fmt.Errorf("joining %s with token %s: %w", j.options.address, j.token.ID, err)
	}
	if err := j.store(ctx, id); err != nil {
		return fmt.Errorf("storing the certificate (retry with the same token): %w", err)
	}
	return j.printResult("")
}

// keepSlot reports whether the host still holds its slot, and prints the result if it does.
func (j joiner) keepSlot(ctx context.Context) (held bool, err error) {
	files := j.member.Files
	cert, _ := files.Leaf() // a missing or corrupt certificate holds no slot
	if cert == nil || files.Clock.Now().After(cert.NotAfter) {
		return false, nil
	}
	pool, _ := pki.PoolOf(cert)
	certificates, err := joinedCertificates(files)
	if issued, _ := files.Joined(j.token); issued == nil || err != nil {
		return false, fmt.Errorf("this host is node %s of pool %s, but the token is from another CA or the files in %s are corrupt: "+
			"run tombolo host leave first, with --force if that pool cannot be reached", cert.Subject.CommonName, pool, files.Dir)
	}
	// The renewal only tests the certificate. The host process renews it when it is due.
	_, err = j.retrier.Do(ctx, func() (*join.Identity, error) {
		return certificates.Renew(ctx, j.options.address, j.proxy, cert.Subject.CommonName)
	})
	if errors.Is(err, join.ErrRevoked) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("checking whether this host is still node %s of the pool at %s: %w", cert.Subject.CommonName, j.options.address, err)
	}
	if err := j.member.Write(j.record()); err != nil {
		return true, err
	}
	return true, j.printResult("The host already holds this slot in pool " + pool + ".\n")
}

func (j joiner) record() poolhost.Record {
	return poolhost.Record{Address: j.options.address, Proxy: proxyText(j.proxy)}
}

// requestCertificate sends the CSR. It stores the key first, so that an unwritable root directory is detected before the token is
// consumed.
func (j joiner) requestCertificate(ctx context.Context) (*join.Identity, error) {
	files := j.member.Files
	key, err := files.RequestKey(ctx)
	if err != nil {
		return nil, err
	}
	hostname, _ := os.Hostname() // only for tombolo token list
	request, currentName := join.Request{Name: j.options.name, Key: key, Hostname: hostname}, ""
	if current, err := files.Leaf(); err == nil && request.Name == "" {
		currentName = current.Subject.CommonName
		request.Name = currentName
	}
	id, err := j.retrier.Do(ctx, func() (*join.Identity, error) { return link.Join(ctx, j.options.address, j.proxy, j.token, request) })
	if !errors.Is(err, join.ErrRefused) {
		return id, err
	}
	if cert, _ := files.Joined(j.token); cert != nil {
		return nil, fmt.Errorf("%w (this host already joined that node as %s, valid until %s: run %s; to get a new certificate, join with a new token)",
			err, cert.Subject.CommonName, formatTime(cert.NotAfter), j.options.connectCommand())
	}
	if currentName != "" {
		return nil, fmt.Errorf("%w (this host is currently named %s; set --name to change the name, or run tombolo host reset before it joins a pool)", err, currentName)
	}
	return nil, err
}

func (j joiner) store(ctx context.Context, id *join.Identity) error {
	block, _ := pem.Decode(id.Certificate) // link.Join has verified it
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return err
	}
	if pool, _ := pki.PoolOf(cert); pool != "" {
		if err := j.member.Write(j.record()); err != nil {
			return err
		}
	}
	return j.member.Files.Write(ctx, id)
}

// printResult prints the host's identity, followed by more.
func (j joiner) printResult(more string) error {
	cert, err := j.member.Files.Leaf()
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(j.out, "Joined as %s. Certificate %s is valid until %s.\n%s", cert.Subject.CommonName, j.member.Files.Pair(), formatTime(cert.NotAfter), more)
	return err
}
