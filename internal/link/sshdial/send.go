// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"io"

	"github.com/klauspost/compress/zstd"
)

// chunkSize is the most data that must reach the host within one stall timeout.
const chunkSize = 64 << 10

// send passes what produce writes to the host in chunks, and then closes to. It fails if a chunk stalls.
func (a *attempt) send(ctx context.Context, action string, to io.WriteCloser, produce func(io.Writer) error) error {
	chunks := bufio.NewWriterSize(writerFunc(func(chunk []byte) (n int, err error) {
		err = a.within(ctx, a.d.timeouts.stall, action, func(context.Context) (err error) {
			n, err = to.Write(chunk)
			return err
		})
		return n, err
	}), chunkSize)
	return cmp.Or(produce(chunks), chunks.Flush(), to.Close())
}

type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func copyPlain(to io.Writer, from io.Reader) error {
	_, err := io.Copy(to, from)
	return err
}

// copyGzip compresses as it copies, so the node never holds the binary in memory. It completes the gzip stream even if reading
// fails, so that the host reports a checksum mismatch, as it does for a plain upload.
func copyGzip(to io.Writer, from io.Reader) error {
	compressor := gzip.NewWriter(to)
	return cmp.Or(copyPlain(compressor, from), compressor.Close())
}

// copyZstd is like copyGzip. One encoder bounds the node's memory on a machine with many CPUs.
func copyZstd(to io.Writer, from io.Reader) error {
	compressor, err := zstd.NewWriter(to, zstd.WithEncoderLevel(zstd.SpeedBetterCompression), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	return cmp.Or(copyPlain(compressor, from), compressor.Close())
}
