// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// addressCommands are the commands whose only argument is an address.
var addressCommands = map[string]func(address string) error{
	"steady":      steady,
	"hold":        hold,
	"sample":      sample,
	"slow":        slow,
	"pulse":       pulse,
	"datagrams":   datagrams,
	"connect":     connect,
	"stream-up":   streamUp,
	"stream-down": streamDown,
	"reset":       checkResets,
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errors.New("a command is required")
	}
	if command := addressCommands[args[0]]; command != nil && len(args) == 2 {
		return command(args[1])
	}
	var n []int // the numeric arguments
	for _, arg := range args {
		if number, err := strconv.Atoi(arg); err == nil {
			n = append(n, number)
		}
	}
	type signature struct {
		command          string
		strings, numbers int
	}
	switch (signature{args[0], len(args) - 1 - len(n), len(n)}) {
	case signature{"serve", 0, 0}:
		return serve()
	case signature{"name", 2, 1}:
		return printNames(args[1], args[2], n[0])
	case signature{"source", 2, 0}:
		return printSource(args[1], args[2])
	case signature{"kubelet", 1, 0}:
		return queryKubelet(ctx, args[1])
	case signature{"lookup", 2, 0}:
		return lookup(ctx, args[1], args[2])
	case signature{"upload", 1, 1}:
		return upload(args[1], int64(n[0]))
	case signature{"download", 1, 1}:
		return download(args[1], int64(n[0]))
	case signature{"submit-slow", 1, 1}:
		return submit(args[1], opTrickle, int64(n[0]))
	case signature{"submit-busy", 1, 1}:
		return submit(args[1], opBusy, int64(n[0]))
	case signature{"pods", 1, 0}:
		return listPods(ctx, args[1])
	case signature{"pause", 1, 1}:
		return pause(ctx, args[1], n[0])
	case signature{"load", 1, 3}:
		return load(ctx, args[1], n[0], n[1], n[2])
	}
	return fmt.Errorf("unknown command or arguments: %q", args)
}
