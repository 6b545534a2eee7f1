// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"log/slog"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/host/remote"
	"github.com/tombolo-dev/tombolo/link/stdio"
)

// previousProcessTimeout is how long a --stdio process waits for the previous one to release the root directory. While a
// successor waits, that process gives up a silent SSH connection after 15 s, and exits a few seconds later.
const previousProcessTimeout = 22 * time.Second

// checkStdio rejects flags that conflict with --stdio.
func (o *hostOptions) checkStdio() []error {
	const conflict = "--%s applies only to a host that is reached over the network and conflicts with --stdio: omit one of them"
	return slices.Concat(
		errorIf(o.listen != defaultHostListen, conflict, "listen"),
		errorIf(o.connect.address != "", conflict, "connect"),
		errorIf(o.connect.proxy != "", conflict, "proxy"),
		errorIf(o.metricsAddress != "", conflict, "metrics-address"),
		errorIf(o.files.CertFile != "", conflict, "tls-cert-file"),
		errorIf(o.files.KeyFile != "", conflict, "tls-private-key-file"),
		errorIf(o.files.CAFile != "", conflict, "client-ca-file"),
		errorIf(len(o.nodes) > 0, conflict, "node-name"),
	)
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
