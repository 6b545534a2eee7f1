// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"bytes"
	"context"
	"errors"
	"io"

	"google.golang.org/grpc"

	nodelogspb "github.com/tombolo-dev/tombolo/internal/feature/nodelogs/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/calllimit"
)

const (
	// partBytes is the size of the parts in which a file is read while the streams' budget has no room for another call.
	partBytes = 64 << 10
	// overlapBytes is how much of the previous part each part repeats, to show that the path still names the same file.
	overlapBytes = 1 << 10
)

var errFileReplaced = errors.New("the file was replaced while it was being read")

// hostFile is an io.ReadSeeker for a log file on the host. The first Read after a Seek starts the transfer.
type hostFile struct {
	ctx         context.Context
	client      nodelogspb.NodeLogsServiceClient
	reserveCall func() (release func(), ok bool)
	name        string
	size        int64

	offset int64
	// next returns the data that follows pending. It is nil until the transfer starts, and stop ends that transfer.
	next    func() ([]byte, error)
	stop    context.CancelFunc
	pending []byte
}

func (f *hostFile) Read(p []byte) (int, error) {
	if f.next == nil {
		if err := f.start(); err != nil {
			return 0, err
		}
	}
	for len(f.pending) == 0 {
		data, err := f.next()
		if err != nil {
			return 0, err
		}
		f.pending = data
	}
	n := copy(p, f.pending)
	f.pending = f.pending[n:]
	f.offset += int64(n)
	return n, nil
}

// start begins a transfer at the offset: in one call if the budget allows it, and otherwise in parts.
func (f *hostFile) start() error {
	var ctx context.Context
	ctx, f.stop = context.WithCancel(f.ctx)
	release, ok := f.reserveCall()
	if !ok {
		var overlap []byte
		f.next = func() ([]byte, error) {
			part, err := f.readPart(ctx, f.offset-int64(len(overlap)))
			if err != nil {
				return nil, err
			}
			data, err := afterOverlap(part, overlap)
			overlap = part[max(0, len(part)-overlapBytes):]
			return data, err
		}
		return nil
	}
	context.AfterFunc(ctx, release)
	stream, err := f.call(ctx, f.offset, 0)
	if err != nil {
		return err
	}
	f.next = func() ([]byte, error) {
		chunk, err := stream.Recv()
		return chunk.GetData(), err
	}
	return nil
}

func (f *hostFile) call(ctx context.Context, offset, limit int64) (grpc.ServerStreamingClient[nodelogspb.ReadResponse], error) {
	return f.client.Read(ctx, &nodelogspb.ReadRequest{Path: []byte(f.name), Offset: offset, Limit: limit}, calllimit.SurviveSilence{})
}

// readPart returns about partBytes of the file, or its rest. It ends its call, so nothing else is buffered while the client stalls.
func (f *hostFile) readPart(ctx context.Context, offset int64) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // a host of 0.11 ignores the limit
	stream, err := f.call(ctx, offset, partBytes)
	if err != nil {
		return nil, err
	}
	var part []byte
	for len(part) < partBytes {
		chunk, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		part = append(part, chunk.GetData()...)
	}
	return part, nil
}

// afterOverlap returns the new data in a part, or io.EOF if it has none.
func afterOverlap(part, overlap []byte) ([]byte, error) {
	data, sameFile := bytes.CutPrefix(part, overlap)
	switch {
	case !sameFile:
		return nil, errFileReplaced
	case len(data) == 0:
		return nil, io.EOF
	default:
		return data, nil
	}
}

func (f *hostFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += f.offset
	case io.SeekEnd:
		offset += f.size
	}
	if offset < 0 {
		return 0, errors.New("seeking before the start of the file")
	}
	if f.stop != nil {
		f.stop()
	}
	f.offset, f.next, f.pending = offset, nil, nil
	return offset, nil
}
