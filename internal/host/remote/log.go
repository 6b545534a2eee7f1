// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"google.golang.org/grpc"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

func (c *client) ReadLog(ctx context.Context, req host.LogRequest, stdout, stderr io.Writer) error {
	callCtx, cancel := context.WithCancel(ctx)
	defer cancel() // cancels the RPC after a write error
	stream, err := c.host.ReadLog(callCtx, logRequestToWire(req, stdout == nil, stderr == nil))
	if err != nil {
		return grpcutil.ToNative(ctx, err)
	}
	for {
		chunk, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return grpcutil.ToNative(ctx, err)
		}
		out := stdout
		if chunk.GetStream() == hostpb.LogStream_LOG_STREAM_STDERR {
			out = stderr
		}
		if out == nil {
			continue
		}
		if _, err := out.Write(chunk.GetData()); err != nil {
			return fmt.Errorf("writing the log: %w", err)
		}
	}
}

func logRequestToWire(req host.LogRequest, skipStdout, skipStderr bool) *hostpb.ReadLogRequest {
	out := &hostpb.ReadLogRequest{
		Path:        req.Path,
		ContainerId: req.ContainerID,
		Follow:      req.Follow,
		Timestamps:  req.Timestamps,
		Since:       timeToWire(req.Since),
		SkipStdout:  skipStdout,
		SkipStderr:  skipStderr,
	}
	if req.TailLines >= 0 {
		out.TailLines = &req.TailLines
	}
	if req.LimitBytes >= 0 {
		out.LimitBytes = &req.LimitBytes
	}
	return out
}

func logRequestFromWire(r *hostpb.ReadLogRequest) host.LogRequest {
	out := host.LogRequest{
		Path:        r.GetPath(),
		ContainerID: r.GetContainerId(),
		Follow:      r.GetFollow(),
		Timestamps:  r.GetTimestamps(),
		TailLines:   -1,
		LimitBytes:  -1,
		Since:       timeFromWire(r.GetSince()),
	}
	if r.TailLines != nil {
		out.TailLines = max(*r.TailLines, 0)
	}
	if r.LimitBytes != nil {
		out.LimitBytes = max(*r.LimitBytes, 0)
	}
	return out
}

// logBacklog is how many log bytes may be queued for sending before the log reader blocks.
const logBacklog = 4 * chunkSize

func (s *service) ReadLog(r *hostpb.ReadLogRequest, out grpc.ServerStreamingServer[hostpb.ReadLogResponse]) error {
	sender := newLogSender(out)
	var wg sync.WaitGroup
	wg.Go(sender.run)
	err := s.host.ReadLog(out.Context(), logRequestFromWire(r),
		sender.writer(hostpb.LogStream_LOG_STREAM_STDOUT, r.GetSkipStdout()),
		sender.writer(hostpb.LogStream_LOG_STREAM_STDERR, r.GetSkipStderr()))
	sender.end()
	wg.Wait()
	return grpcutil.ToStatus(err)
}

// logSender batches log lines while a Send is in flight, so a fast log needs few messages and a slow log is not delayed. It
// preserves the order of stdout and stderr lines.
type logSender struct {
	out grpc.ServerStreamingServer[hostpb.ReadLogResponse]

	mu      sync.Mutex
	changed *sync.Cond
	chunks  []*hostpb.ReadLogResponse
	size    int // bytes in chunks
	ended   bool
	err     error // from Send
}

func newLogSender(out grpc.ServerStreamingServer[hostpb.ReadLogResponse]) *logSender {
	s := &logSender{out: out}
	s.changed = sync.NewCond(&s.mu)
	return s
}

// run sends chunks until the queue is empty after end, or until Send fails.
func (s *logSender) run() {
	for {
		chunks := s.take()
		if chunks == nil {
			return
		}
		for _, chunk := range chunks {
			if err := s.out.Send(chunk); err != nil {
				s.fail(err)
				return
			}
		}
	}
}

// take waits for queued chunks. It returns nil at the end of the log.
func (s *logSender) take() []*hostpb.ReadLogResponse {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.chunks) == 0 && !s.ended {
		s.changed.Wait()
	}
	chunks := s.chunks
	s.chunks, s.size = nil, 0
	s.changed.Broadcast()
	return chunks
}

func (s *logSender) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
	s.changed.Broadcast()
}

func (s *logSender) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	s.changed.Broadcast()
}

// write queues p, and blocks while the backlog is full.
func (s *logSender) write(stream hostpb.LogStream, p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	written := 0
	for written < len(p) {
		for s.size >= logBacklog && s.err == nil {
			s.changed.Wait()
		}
		if s.err != nil {
			return written, s.err
		}
		n := min(len(p)-written, chunkSize)
		s.add(stream, p[written:written+n])
		written += n
	}
	return written, nil
}

// add appends p, at most chunkSize bytes, to the last chunk or to a new one, and wakes the sender.
func (s *logSender) add(stream hostpb.LogStream, p []byte) {
	s.size += len(p)
	defer s.changed.Broadcast()
	if len(s.chunks) > 0 {
		last := s.chunks[len(s.chunks)-1]
		if last.GetStream() == stream && len(last.GetData())+len(p) <= chunkSize {
			last.Data = append(last.Data, p...)
			return
		}
	}
	s.chunks = append(s.chunks, &hostpb.ReadLogResponse{Stream: stream, Data: append([]byte(nil), p...)})
}

// writer returns the writer for one stream, or nil if skip is set.
func (s *logSender) writer(stream hostpb.LogStream, skip bool) io.Writer {
	if skip {
		return nil
	}
	return logWriter{sender: s, stream: stream}
}

type logWriter struct {
	sender *logSender
	stream hostpb.LogStream
}

func (w logWriter) Write(p []byte) (int, error) { return w.sender.write(w.stream, p) }
