// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package command is the main function of the commands that test and measure.
//
// The package must not depend on what the commands do.
//
// # Concurrency
//
// Run is called once, by the main goroutine.
package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// Run runs a command until it returns or a signal cancels it. After an error the process exits.
func Run(name string, run func(ctx context.Context, args []string, out io.Writer) error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}
