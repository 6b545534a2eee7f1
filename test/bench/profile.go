// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// profiledRound measures a target once. With -profiles, it writes a node's CPU profile, with all its processes, to <target>-<round>.perf,
// and the heap profile of the process that serves the kubelet API to <target>-<round>.heap.
func (o *options) profiledRound(ctx context.Context, t target, id string, into samples) error {
	n, isNode := t.(*node)
	if o.profiles == "" || !isNode {
		return round(ctx, t, o.plan, id, into)
	}
	if err := os.MkdirAll(o.profiles, 0o755); err != nil {
		return err
	}
	prefix := filepath.Join(o.profiles, n.name()+"-"+id)
	stop, err := n.recordCPU(ctx, prefix+".perf")
	if err != nil {
		return err
	}
	err = round(ctx, t, o.plan, id, into)
	return errors.Join(err, stop(), n.saveHeap(ctx, prefix+".heap"))
}

// recordCPU profiles the node's processes until stop is called. It uses perf, because tombolo host serves no pprof endpoint and much of
// the time is spent in the kernel.
func (n *node) recordCPU(ctx context.Context, file string) (stop func() error, err error) {
	var pids []string
	for _, p := range n.Processes {
		pids = append(pids, strconv.Itoa(p.PID()))
	}
	// perf records until cat exits, which it does when its input is closed. The build ID cache keeps the symbols of the temporary binary.
	perf := exec.CommandContext(ctx, "perf", "--buildid-dir", filepath.Join(filepath.Dir(file), "symbols"),
		"record", "-g", "--freq=999", "--pid="+strings.Join(pids, ","), "--output="+file, "--", "cat")
	var output bytes.Buffer
	perf.Stderr = &output
	input, err := perf.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := perf.Start(); err != nil {
		return nil, fmt.Errorf("starting perf: %w", err)
	}
	return func() error {
		if err := errors.Join(input.Close(), perf.Wait()); err != nil {
			return fmt.Errorf("running perf: %w: %s", err, &output)
		}
		return nil
	}, nil
}

// saveHeap saves a pprof profile of the live heap and of all allocations since the process started.
func (n *node) saveHeap(ctx context.Context, file string) error {
	profile, err := n.client.CoreV1().RESTClient().Get().
		Resource("nodes").Name(n.Name()).SubResource("proxy").Suffix("debug/pprof/heap").DoRaw(ctx)
	if err != nil {
		return fmt.Errorf("getting the heap profile: %w", err)
	}
	return os.WriteFile(file, profile, 0o644)
}
