// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"k8s.io/utils/clock"

	upgradepb "github.com/tombolo-dev/tombolo/internal/feature/upgrade/pb"
	"github.com/tombolo-dev/tombolo/internal/util/binaries"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

const (
	chunkBytes = 8 << 10
	maxWindow  = 2 << 20
	// queueDelay is the latency that a transfer may add to other calls.
	queueDelay = 100 * time.Millisecond
	// A transfer is canceled if one window or the host's verification takes longer than stallTimeout, and after transferTimeout.
	stallTimeout    = 5 * time.Minute
	transferTimeout = 3 * time.Hour
)

// transfer sends a binary at low priority. HTTP/2 has no priorities that routers and proxies obey, so a transfer limits what can queue
// in them: it follows each window of data with a call, which returns once the link has drained, and sizes the window by that delay.
type transfer struct {
	host  upgradepb.UpgradeServiceClient
	clock clock.WithDelayedExecution
	// proceed is called after each window, and with last set before the host can act on the binary. An error cancels the transfer.
	proceed func(last bool) error

	// offset is where the transfer began.
	offset int64
	// sent counts the compressed bytes, and complete is set once they include the last chunk.
	sent     int
	complete bool
	window   int
	// fastest is the shortest time that a call has taken.
	fastest time.Duration
}

// run returns once the host has accepted the binary.
func (t *transfer) run(ctx context.Context, binary *binaries.Binary, attempt string) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	watchdog := t.clock.AfterFunc(stallTimeout, cancel)
	defer watchdog.Stop()
	file, err := os.Open(binary.Path)
	if err != nil {
		return fmt.Errorf("opening the binary: %w", err)
	}
	defer file.Close()
	state, err := t.host.GetState(ctx, &upgradepb.GetStateRequest{})
	if err != nil {
		return grpcutil.ToNative(ctx, err)
	}
	t.offset = storedBytes(state, binary)
	source := newCompressor(io.NewSectionReader(file, t.offset, binary.Size-t.offset))
	stream, err := t.host.Upload(ctx)
	if err != nil {
		return grpcutil.ToNative(ctx, err)
	}
	header := &upgradepb.Header{Sha256: binary.Sum, Size: binary.Size, Attempt: attempt, Offset: t.offset}
	err = stream.Send(&upgradepb.UploadRequest{Part: &upgradepb.UploadRequest_Header{Header: header}})
	for queued, last := 0, false; err == nil && !last; queued += chunkBytes {
		var chunk []byte
		chunk, last, err = source.next()
		if err == nil && (last || queued >= t.window) {
			if err = t.drain(ctx); err == nil {
				err = t.proceed(last)
			}
			queued = 0
			watchdog.Reset(stallTimeout)
		}
		if err == nil {
			t.sent += len(chunk)
			t.complete = last
			err = stream.Send(&upgradepb.UploadRequest{Part: &upgradepb.UploadRequest_Chunk{Chunk: chunk}})
		}
	}
	if err == nil || errors.Is(err, io.EOF) { // after io.EOF from Send, the response has the cause
		_, err = stream.CloseAndRecv()
	}
	return grpcutil.ToNative(ctx, err)
}

// storedBytes returns how much of the binary the host has from an interrupted transfer. An older host keeps nothing.
func storedBytes(state *upgradepb.GetStateResponse, binary *binaries.Binary) int64 {
	partial := state.GetPartial()
	if partial.GetSha256() != binary.Sum || partial.GetSize() < 0 || partial.GetSize() > binary.Size {
		return 0
	}
	return partial.GetSize()
}

// drain waits until the link has delivered what was sent, and adjusts the window. Its first call precedes all data.
func (t *transfer) drain(ctx context.Context) error {
	began := t.clock.Now()
	_, err := t.host.GetState(ctx, &upgradepb.GetStateRequest{})
	took := t.clock.Since(began)
	if t.window == 0 || took < t.fastest {
		t.fastest = took
	}
	t.window = nextWindow(t.window, took-t.fastest)
	return grpcutil.ToNative(ctx, err)
}

// nextWindow returns the size of the next window, given the latency that the last one added.
func nextWindow(window int, delay time.Duration) int {
	if delay > queueDelay {
		return max(window/2, chunkBytes)
	}
	return min(window+max(window/4, chunkBytes), maxWindow)
}

// compressor cuts the gzip form of a file into chunks, without holding all of it in memory.
type compressor struct {
	file   io.Reader
	gzip   *gzip.Writer
	output bytes.Buffer
	closed bool
}

func newCompressor(file io.Reader) *compressor {
	c := &compressor{file: file}
	c.gzip = gzip.NewWriter(&c.output)
	return c
}

func (c *compressor) next() (chunk []byte, last bool, err error) {
	for !c.closed && c.output.Len() <= chunkBytes {
		if _, err = io.CopyN(c.gzip, c.file, chunkBytes); errors.Is(err, io.EOF) {
			c.closed, err = true, c.gzip.Close()
		}
		if err != nil {
			return nil, false, fmt.Errorf("compressing the binary: %w", err)
		}
	}
	chunk = bytes.Clone(c.output.Next(chunkBytes))
	return chunk, c.output.Len() == 0, nil
}
