// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/signal"
	"syscall"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/host/local"
	"github.com/tombolo-dev/tombolo/host/remote"
	"github.com/tombolo-dev/tombolo/link/stdio"
)

const (
	// predecessorPatience is how long a process waits for the one before it. That one notices within 15 s that its node no
	// longer answers, and stops within a few seconds.
	predecessorPatience = 22 * time.Second
	// predecessorPeriod is how often it looks.
	predecessorPeriod = 200 * time.Millisecond
)

// checkStdio rejects flags that conflict with --stdio.
func (o *hostOptions) checkStdio() (problems []error) {
	for _, flag := range []struct {
		name  string
		given bool
	}{
		{"listen", o.listen != defaultHostListen}, {"connect", o.connect.address != ""}, {"proxy", o.connect.proxy != ""}, {"metrics-address", o.metricsAddress != ""}, {"tls-cert-file", o.files.CertFile != ""},
		{"tls-private-key-file", o.files.KeyFile != ""}, {"client-ca-file", o.files.CAFile != ""}, {"node-name", len(o.nodes) > 0},
	} {
		if flag.given {
			problems = append(problems, fmt.Errorf("--%s applies only to a host that is reached over the network and conflicts with --stdio: omit one of them", flag.name))
		}
	}
	return problems
}

// open takes possession of the root directory. A process that was started by a node waits for its predecessor, whose
// connection may have been cut without its noticing yet.
func (o *hostOptions) open(ctx context.Context, p *process, options local.Options) (*local.Host, error) {
	machine, err := local.New(options)
	if !o.stdio {
		return machine, err
	}
	begin := p.clock.Now()
	for logged := false; errdefs.IsFailedPrecondition(err) && p.clock.Since(begin) < predecessorPatience; machine, err = local.New(options) {
		if !logged {
			options.Logger.Info("Waiting for the previous host process to exit", "error", err)
			logged = true
		}
		timer := p.clock.NewTimer(predecessorPeriod)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return nil, ctx.Err()
		}
	}
	if err != nil {
		return nil, err
	}
	if err := unix.Access(o.containerd, unix.W_OK); errors.Is(err, unix.EACCES) {
		return nil, errors.Join(fmt.Errorf("--containerd %s: %w", o.containerd, err), machine.Close(ctx))
	}
	return machine, nil
}

// serveStdio serves one node on stdin and stdout until the node disconnects or ctx is canceled.
func (o *hostOptions) serveStdio(ctx context.Context, p *process, server *remote.Server, logger *slog.Logger) error {
	// Once the node has disconnected, writing a log line raises SIGPIPE, which must not kill the process before it has shut down.
	signal.Ignore(syscall.SIGPIPE)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	listener, err := stdio.Listen(p.stdin, p.stdout, stdio.Options{Version: buildVersion(), Ended: cancel})
	if err != nil {
		return err
	}
	logger.Info("Serving a node on stdin and stdout", "version", buildVersion(), "containerd", o.containerd, "root", o.rootDir)
	err = boundedStop(ctx, logger, func() error { return server.Serve(ctx, listener) })
	if err == nil {
		logger.Info("Stopped; pods keep running")
	}
	return err
}
