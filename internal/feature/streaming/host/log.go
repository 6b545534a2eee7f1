// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"bytes"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/feature/streaming"
	streamingpb "github.com/tombolo-dev/tombolo/internal/feature/streaming/pb"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// At most logBacklog pieces of logPieceBytes are queued before the log's reader blocks, which bounds the memory for a stalled client.
const (
	logBacklog    = 64
	logPieceBytes = 1 << 10
)

// LogReader is the part of host.LogReader that serves logs.
type LogReader interface {
	ReadLog(ctx context.Context, req host.LogRequest, stdout, stderr io.Writer) error
}

// serveLog sends a log to its end, or until the flow has ended.
func (s *Service) serveLog(stream *streaming.Stream, log *streamingpb.FollowedLog) {
	_ = stream.WriteMessage(&streamingpb.DialResponse{}) // a write fails only if the flow has ended, which cancels ctx
	ctx := stream.Flow.Context()
	queue := logQueue{ctx: ctx, chunks: make(chan []byte, logBacklog)}
	var sending sync.WaitGroup
	sending.Go(func() { queue.sendTo(stream) })
	err := s.Logs.ReadLog(ctx, logRequest(log), queue, queue)
	close(queue.chunks)
	sending.Wait()
	switch {
	case err == nil:
		stream.Flow.CloseWrite()
		<-ctx.Done() // the node closes the flow when it has read the rest
	case ctx.Err() == nil:
		s.Logger.Warn("Failed to read container log", "path", log.GetPath(), "err", err)
		stream.Flow.Abort(networkpb.Reason_REASON_RESET)
	}
}

func logRequest(log *streamingpb.FollowedLog) host.LogRequest {
	return host.LogRequest{
		Path:        log.GetPath(),
		ContainerID: log.GetContainerId(),
		Follow:      !log.GetSnapshot(),
		Timestamps:  log.GetTimestamps(),
		TailLines:   log.GetTailLines(),
		LimitBytes:  log.GetLimitBytes(),
		Since:       log.GetSince().AsTime(),
	}
}

// logQueue joins the lines that are written while a send is in flight, so a fast log needs few frames and a slow log is not delayed.
type logQueue struct {
	ctx    context.Context
	chunks chan []byte
}

// Write blocks while the queue is full.
func (q logQueue) Write(data []byte) (int, error) {
	for chunk := range slices.Chunk(data, logPieceBytes) {
		q.chunks <- bytes.Clone(chunk)
	}
	return len(data), q.ctx.Err()
}

// sendTo empties the queue until it is closed, also after the flow has ended.
func (q logQueue) sendTo(stream *streaming.Stream) {
	for data := range q.chunks {
		for len(q.chunks) > 0 && len(data)+logPieceBytes <= networkpb.ChunkBytes {
			data = append(data, <-q.chunks...)
		}
		_, _ = stream.Write(data) // Write reports the end of the flow to the log's reader
	}
}
