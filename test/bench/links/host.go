// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// line is one line of the infinite log.
var line = append(bytes.Repeat([]byte("x"), 127), '\n')

// endless is a fake host with infinite logs and port streams. It implements only the methods that are measured.
type endless struct {
	host.Host
	group *sync.WaitGroup
}

// ListPods returns a typical list of pods.
func (endless) ListPods(context.Context) ([]types.UID, error) {
	return []types.UID{"6a0f6f3c-6d0f-4d57-8d3a-0d8b3c1e7a01", "6a0f6f3c-6d0f-4d57-8d3a-0d8b3c1e7a02"}, nil
}

// ReadLog writes lines until the reader stops.
func (endless) ReadLog(ctx context.Context, _ host.LogRequest, stdout, _ io.Writer) error {
	block := bytes.Repeat(line, 512)
	for ctx.Err() == nil {
		if _, err := stdout.Write(block); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// DialStreaming returns a connection that sends an infinite stream and discards its input.
func (e endless) DialStreaming(context.Context, string) (net.Conn, error) {
	near, far := net.Pipe()
	block := bytes.Repeat(line, 512)
	e.group.Go(func() {
		for {
			if _, err := far.Write(block); err != nil {
				return
			}
		}
	})
	e.group.Go(func() {
		defer far.Close()
		_, _ = io.Copy(io.Discard, far)
	})
	return near, nil
}
