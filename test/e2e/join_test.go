// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// joinValidity is the lifetime of a joined host's certificate. It is the shortest one allowed.
const joinValidity = 3 * time.Minute

// prepareJoining adds the flags that let the host join to the command line of tombolo node.
func prepareJoining(s *site) (err error) {
	if s.listen, err = s.env.cluster.FreePort(); err != nil {
		return err
	}
	s.nodeCommand = append(s.nodeCommand, "--host", "reverse://"+s.name, "--listen", s.listenAddress(), "--join-dir", joinDir(s), "--join-validity", joinValidity.String())
	s.nodeCommand = append(s.nodeCommand, s.nodeArgs...)
	return nil
}

func joinDir(s *site) string { return filepath.Join(s.env.cluster.StateDir(), "join-"+s.name) }

// runTokenCommand runs tombolo token next to the node, and returns its output.
func runTokenCommand(ctx context.Context, s *site, args ...string) (string, error) {
	out, err := s.env.cluster.Command(ctx, cmp.Or(s.nodeBinary, s.env.binary), append(append([]string{"token"}, args...), "--join-dir", joinDir(s))...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("tombolo token %v: %w: %s", args, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

// createJoinToken creates a join token for the host, once the node is running.
func createJoinToken(ctx context.Context, s *site) (string, error) {
	for {
		printed, err := runTokenCommand(ctx, s, "create", "--endpoint", s.listenAddress())
		if err == nil {
			return strings.TrimPrefix(printed, "tombolo host join "), nil
		}
		select {
		case <-ctx.Done():
			return "", err
		case <-time.After(pollInterval):
		}
	}
}

// joinHost runs tombolo host join on the host.
func joinHost(ctx context.Context, s *site, invitation string, args ...string) error {
	cmd := s.host.Command(ctx, cmp.Or(s.hostBinary, s.env.binary), append([]string{"host", "join", "-", "--root", s.rootDir()}, args...)...)
	cmd.Stdin = strings.NewReader(invitation)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("tombolo host join: %w: %s", err, out.String())
	}
	return nil
}

func runJoinCommand(ctx context.Context, s *site) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	invitation, err := createJoinToken(ctx, s)
	if err != nil {
		return err
	}
	return joinHost(ctx, s, invitation)
}

// TestHostJoinsWithToken checks that the host generates its key, gets a certificate for its own name, renews it without breaking streams,
// and is rejected after revocation.
func TestHostJoinsWithToken(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("atoll")
	s.reverse, s.joins = true, true
	s.startFor(t)
	k := on(t, s)
	held := k.hold(k.create(k.pod("settled", `trap "exit 0" TERM; echo running; (while :; do echo tick; sleep 1; done) & while :; do wait; done`)))

	t.Run("the certificate is renewed while a stream is open", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var streamed bytes.Buffer
		follow := k.kubectlCommand(ctx, "logs", "-f", "settled")
		follow.Stdout = &streamed
		must(t, follow.Start())
		ended := make(chan error, 1)
		go func() { ended <- follow.Wait() }()
		// Renewals are at least 20 s apart, so the certificate with which the host connected has expired.
		const renewals = joinValidity/(20*time.Second) + 2
		eventually(t, 2*usual, "the host's certificate was renewed again and again", func() error {
			log, err := os.ReadFile(s.hostProc.LogFile())
			if n := strings.Count(string(log), "Renewed the host certificate"); err == nil && n < int(renewals) {
				err = fmt.Errorf("%d times", n)
			}
			return err
		})
		select {
		case err := <-ended:
			t.Errorf("the stream ended: %v", err)
		default:
			cancel()
			<-ended
		}
		if lines := strings.Count(streamed.String(), "tick\n"); lines < 100 {
			t.Errorf("the stream has %d lines", lines)
		}
		log, err := os.ReadFile(s.nodeProc.LogFile())
		must(t, err)
		if n := strings.Count(string(log), "Host connected"); n != 1 {
			t.Errorf("the host connected %d times", n)
		}
		k.requireUnchanged(held)
	})
	t.Run("invalid requests are rejected", func(t *testing.T) {
		invitation, err := createJoinToken(t.Context(), s)
		must(t, err)
		refused := func(what, invitation, message string, args ...string) {
			t.Helper()
			if err := joinHost(t.Context(), s, invitation, args...); err == nil || !strings.Contains(err.Error(), message) {
				t.Errorf("%s: %v, want %q", what, err, message)
			}
			awaitLog(t, s.nodeProc, message)
		}
		refused("another's name", invitation, "host name mismatch", "--name", "mainland")
		must(t, joinHost(t.Context(), s, invitation))
		must(t, joinHost(t.Context(), s, invitation)) // like a host that lost the response
		refused("a replayed token", invitation, "the token was already used", "--root", s.rootDir()+"-other")
		brief, err := runTokenCommand(t.Context(), s, "create", "--endpoint", s.listenAddress(), "--validity", "1ns")
		must(t, err)
		refused("an expired token", strings.TrimPrefix(brief, "tombolo host join "), "the token has expired")
		metrics := k.nodeMetrics()
		for _, result := range []string{"refused_name", "refused_token", "joined", "renewed"} {
			if counted := `tombolo_node_joins_total{result="` + result + `"}`; !strings.Contains(metrics, counted) || strings.Contains(metrics, counted+" 0\n") {
				t.Errorf("%s is not counted", result)
			}
		}
	})
	t.Run("the certificate is revoked", func(t *testing.T) {
		_, err := runTokenCommand(t.Context(), s, "revoke")
		must(t, err)
		awaitLinkDown(t, s, "reverse://"+s.name)
		awaitLog(t, s.hostProc, "the certificate was revoked")
		awaitLog(t, s.nodeProc, "the certificate was revoked")
		must(t, runJoinCommand(t.Context(), s))
		must(t, s.awaitReady(t.Context()))
		k.requireUnchanged(held)
	})
}

// awaitLogTimes waits until so many lines of a process's log have a text.
func awaitLogTimes(t *testing.T, p *testbed.Process, text string, n int) {
	t.Helper()
	eventually(t, usual, fmt.Sprintf("%d lines with %q in %s", n, text, p.LogFile()), func() error {
		log, err := os.ReadFile(p.LogFile())
		if got := strings.Count(string(log), text); err == nil && got < n {
			err = fmt.Errorf("there are %d", got)
		}
		return err
	})
}
