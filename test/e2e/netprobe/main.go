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

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errors.New("a command is required")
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
	case signature{"steady", 1, 0}:
		return steady(args[1])
	case signature{"hold", 1, 0}:
		return hold(args[1])
	case signature{"sample", 1, 0}:
		return sample(args[1])
	case signature{"slow", 1, 0}:
		return slow(args[1])
	case signature{"pulse", 1, 0}:
		return pulse(args[1])
	case signature{"kubelet", 1, 0}:
		return queryKubelet(ctx, args[1])
	case signature{"connect", 1, 0}:
		return connect(args[1])
	case signature{"lookup", 2, 0}:
		return lookup(ctx, args[1], args[2])
	case signature{"upload", 1, 1}:
		return upload(args[1], int64(n[0]))
	case signature{"download", 1, 1}:
		return download(args[1], int64(n[0]))
	case signature{"stream-up", 1, 0}:
		return streamUp(args[1])
	case signature{"stream-down", 1, 0}:
		return streamDown(args[1])
	case signature{"reset", 1, 0}:
		return checkResets(args[1])
	case signature{"pods", 1, 0}:
		return listPods(ctx, args[1])
	case signature{"load", 1, 3}:
		return load(ctx, args[1], n[0], n[1], n[2])
	}
	return fmt.Errorf("unknown command or arguments: %q", args)
}
