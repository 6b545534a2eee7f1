// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"bytes"
	"net/http"
	"sync"

	"golang.org/x/sync/semaphore"
)

// maxHeldBytes bounds the memory for an incomplete line, and maxTotalHeldBytes that for all of them. Beyond these, a line is sent in parts.
const (
	maxHeldBytes      = 1 << 20
	maxTotalHeldBytes = 8 << 20
)

// logWriter flushes each log chunk to the client immediately. It is safe for concurrent use as both stdout and stderr.
//
// A client that requests timestamps may use them to resume an interrupted log, so it gets only whole lines of the container. After a
// part of a line it would skip the rest.
type logWriter struct {
	mu         sync.Mutex
	w          http.ResponseWriter
	flush      func() error
	timestamps bool
	started    bool
	// held is the start of a line that waits for its end. It is empty without timestamps.
	held   []byte
	budget *semaphore.Weighted
	// midLine is true if the output so far does not end with a newline.
	midLine bool
}

func (l *logWriter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	end := bytes.LastIndexByte(p, '\n') + 1
	if !l.timestamps {
		end = len(p)
	}
	if end > 0 {
		if err := l.send(p[:end]); err != nil {
			return 0, err
		}
	}
	if rest := p[end:]; len(rest) > 0 && !l.hold(rest) {
		if err := l.send(rest); err != nil {
			return end, err
		}
	}
	return len(p), nil
}

// hold appends a part of a line to the held bytes, and reports whether there was room. It requires mu.
func (l *logWriter) hold(part []byte) bool {
	if len(l.held) > maxHeldBytes || !l.budget.TryAcquire(int64(len(part))) {
		return false
	}
	l.held = append(l.held, part...)
	return true
}

// release frees the held bytes. It requires mu.
func (l *logWriter) release() {
	l.budget.Release(int64(len(l.held)))
	l.held = nil
}

// close discards the incomplete line of an interrupted log.
func (l *logWriter) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release()
}

// send writes the held bytes and p to the client. It requires mu.
func (l *logWriter) send(p []byte) error {
	defer l.release()
	l.header()
	for _, data := range [][]byte{l.held, p} {
		if len(data) == 0 {
			continue
		}
		l.midLine = data[len(data)-1] != '\n'
		if _, err := l.w.Write(data); err != nil {
			return err
		}
	}
	return l.flush()
}

// finish ends a complete log, whose last line may lack a newline. A write error means that the client has disconnected.
func (l *logWriter) finish() {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = l.send(nil)
}

// writeNotice appends a message on a line of its own, in place of the held bytes. A write error means that the client has disconnected.
func (l *logWriter) writeNotice(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.release()
	if l.midLine {
		line = "\n" + line
	}
	_ = l.send([]byte(line + "\n"))
}

// begin sends the response headers. The next Write detects a disconnected client.
func (l *logWriter) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.header()
	_ = l.flush()
}

func (l *logWriter) begun() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.started
}

func (l *logWriter) header() {
	if l.started {
		return
	}
	l.started = true
	l.w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	l.w.Header().Set("X-Content-Type-Options", "nosniff")
	l.w.WriteHeader(http.StatusOK)
}
