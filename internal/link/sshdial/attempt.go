// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/tombolo-dev/tombolo/link/sshlink"
)

// attempt is one connection attempt, including any jump hosts. On success it becomes the transport of a conn.
type attempt struct {
	d       *Dialer
	clients []*ssh.Client // one per hop, the target host last

	mu      sync.Mutex
	open    []io.Closer // closed by abort
	aborted bool
}

// errNoResponse means that a step timed out.
var errNoResponse = errors.New("no response")

func (a *attempt) run(ctx context.Context) (net.Conn, error) {
	if err := a.login(ctx); err != nil {
		return nil, err
	}
	plat, err := a.detectPlatform(ctx)
	if err != nil {
		return nil, err
	}
	bin, err := a.d.findBinary(plat)
	if err != nil {
		return nil, err
	}
	for range maxUploadRetries + 1 {
		conn, missing, err := a.start(ctx, bin, plat)
		if err != nil || conn != nil {
			return conn, err
		}
		a.d.o.Logger.Info("Uploading binary to the host", "reason", missing,
			"file", plat.pathOf(bin), "bytes", bin.Size, "gzip", plat.gzip, "zstd", plat.zstd)
		if err := a.upload(ctx, bin, plat); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%s is still missing or modified after %d uploads: check whether something on the host removes or changes it",
		plat.pathOf(bin), maxUploadRetries+1)
}

// login connects and authenticates to each jump host in turn, and then to the target.
func (a *attempt) login(ctx context.Context) error {
	hops := append(append([]sshlink.Address(nil), a.d.o.Jumps...), a.d.o.Address)
	for i, hop := range hops {
		check, err := a.checker(hop, i == len(hops)-1)
		if err != nil {
			return err
		}
		var raw net.Conn
		err = a.within(ctx, a.d.timeouts.step, "connecting to "+hop.HostPort(), func(ctx context.Context) (err error) {
			raw, err = a.connect(ctx, hop)
			return err
		})
		if err != nil {
			return err
		}
		err = a.within(ctx, a.d.timeouts.step, "logging in as "+hop.String(), func(ctx context.Context) error {
			return a.authenticate(ctx, raw, hop, check)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checker returns the host key checker for a hop. Pinned keys apply only to the target.
func (a *attempt) checker(hop sshlink.Address, target bool) (checker, error) {
	if target && len(a.d.pinned) > 0 {
		return pinnedChecker(a.d.pinned), nil
	}
	return knownChecker(a.d.o.HostKeys.KnownFiles, hop.HostPort())
}

// connect dials a hop, through the previous hop if there is one.
func (a *attempt) connect(ctx context.Context, hop sshlink.Address) (raw net.Conn, err error) {
	if len(a.clients) == 0 {
		raw, err = a.d.dial(ctx, hop.HostPort())
	} else {
		raw, err = a.host().DialContext(ctx, "tcp", hop.HostPort())
		err = explainJump(err, a.d.o.Jumps[len(a.clients)-1], hop)
	}
	if err == nil {
		a.closeOnAbort(raw)
	}
	return raw, err
}

func (a *attempt) authenticate(ctx context.Context, raw net.Conn, hop sshlink.Address, check checker) error {
	identity, err := readIdentity(ctx, a.d.o.Identity)
	if err != nil {
		return err
	}
	defer identity.close()
	var refused error
	conn, channels, requests, err := ssh.NewClientConn(raw, hop.HostPort(), &ssh.ClientConfig{
		User: hop.User,
		Auth: []ssh.AuthMethod{ssh.PublicKeys(identity.signers...)},
		HostKeyCallback: func(address string, remote net.Addr, key ssh.PublicKey) error {
			refused = check.check(address, remote, key)
			return refused
		},
		HostKeyAlgorithms: check.algorithms,
	})
	switch {
	case refused != nil:
		a.d.refused.Inc()
		return refused
	case err != nil:
		return explainLogin(err, hop, identity)
	}
	a.clients = append(a.clients, ssh.NewClient(conn, channels, requests))
	return nil
}

// host returns the client of the last connected hop.
func (a *attempt) host() *ssh.Client { return a.clients[len(a.clients)-1] }

// within runs a step with a timeout. On timeout or cancellation it closes all connections, which unblocks the step.
func (a *attempt) within(ctx context.Context, limit time.Duration, action string, step func(context.Context) error) error {
	a.d.o.Note(fmt.Errorf("%s (in progress)", action))
	stepCtx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	stop := context.AfterFunc(stepCtx, a.abort)
	err := step(stepCtx)
	if !stop() && err == nil {
		err = stepCtx.Err() // abort has closed the connections
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s: %w", action, ctx.Err())
	case errors.Is(stepCtx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("%s: %w within %s", action, errNoResponse, limit)
	default:
		return fmt.Errorf("%s: %w", action, err)
	}
}

// session opens an SSH session on the target host.
func (a *attempt) session(ctx context.Context) (session *ssh.Session, err error) {
	err = a.within(ctx, a.d.timeouts.step, "opening a session on the host", func(context.Context) error {
		if session, err = a.host().NewSession(); err != nil {
			return explainSession(err)
		}
		return nil
	})
	return session, err
}

// closeOnAbort registers c with abort, or closes it immediately if the attempt is already aborted.
func (a *attempt) closeOnAbort(c io.Closer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.aborted {
		_ = c.Close()
		return
	}
	a.open = append(a.open, c)
}

// abort closes all connections. It never blocks on a peer, because the first connection is plain TCP and carries the others.
func (a *attempt) abort() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.aborted = true
	for _, c := range a.open {
		_ = c.Close()
	}
	a.open = nil
}

// waitClosed waits, after abort, until all SSH transports have shut down, and returns the error of the last hop.
func (a *attempt) waitClosed() error {
	var err error
	for _, client := range a.clients {
		err = client.Wait()
	}
	return err
}

// command quotes words into a command line that works in any login shell.
func command(words ...string) string {
	quoted := make([]string, 0, len(words))
	for _, word := range words {
		quoted = append(quoted, `'`+strings.ReplaceAll(word, `'`, `'\''`)+`'`)
	}
	return "exec " + strings.Join(quoted, " ")
}

// shell returns a command line that runs script with sh, collapsed to one line. The script must not contain single quotes or
// exclamation marks, which some login shells interpret.
func shell(script string, args ...string) string {
	return command(append([]string{"sh", "-c", strings.Join(strings.Fields(script), " "), "tombolo"}, args...)...)
}

// runScript runs a script to completion and collects what it prints in output.
func (a *attempt) runScript(ctx context.Context, output *scriptOutput, script string, args ...string) error {
	session, err := a.session(ctx)
	if err != nil {
		return err
	}
	defer session.Close()
	session.Stdout, session.Stderr = &output.stdout, &output.stderr
	if err := session.Run(shell(script, args...)); err != nil {
		return explainExit(err, output.messages(), a.d.o)
	}
	return nil
}
