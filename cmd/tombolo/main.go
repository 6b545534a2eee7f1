// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	// Fallback root CAs for the container image and for hosts without a CA bundle. System roots take precedence.
	_ "golang.org/x/crypto/x509roots/fallback"

	"github.com/tombolo-dev/tombolo/internal/feature/network/host/cni"
	"github.com/tombolo-dev/tombolo/internal/feature/network/host/dnsproxy"
	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
	"github.com/tombolo-dev/tombolo/internal/util/memlimit"
)

func main() {
	switch {
	case os.Args[0] == connholder.Name:
		connholder.Main()
		return
	case os.Args[0] == dnsproxy.FallbackName:
		fmt.Fprintln(os.Stderr, dnsproxy.RunFallback())
		os.Exit(1)
	case cni.Invoked():
		cni.Main()
		return
	}
	debug.SetMemoryLimit(memlimit.Default(os.DirFS("/"), os.Getenv))
	shortenHealthCheck()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // restores default signal handling, so that a second signal kills the process
	os.Exit(run(ctx, os.Args[1:], os.LookupEnv, os.Stdin, os.Stdout, os.Stderr))
}
