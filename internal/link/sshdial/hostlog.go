// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshdial

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

const (
	// maxLine is the number of bytes kept of each line of the host's log.
	maxLine = 8 << 10
	// maxLast is the number of lines kept for error messages.
	maxLast = 5
)

// hostLog relays the remote process's stderr to the node's log. JSON log records keep their level and fields; other lines are
// logged as warnings.
type hostLog struct {
	log *ratelog.Logger

	mu      sync.Mutex
	partial []byte   // an incomplete line
	lines   []string // the most recent error records and unstructured lines
	// latest is the most recent message at info level or above.
	latest string
}

// Write never fails.
func (l *hostLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for rest := p; len(rest) > 0; {
		line, after, ended := bytes.Cut(rest, []byte("\n"))
		l.partial = append(l.partial, line[:min(len(line), maxLine-len(l.partial))]...)
		if ended {
			l.line(strings.TrimSpace(string(l.partial)))
			l.partial = l.partial[:0]
		}
		rest = after
	}
	return len(p), nil
}

func (l *hostLog) line(text string) {
	if text == "" {
		return
	}
	level, message, fields, ok := parseLogLine(text)
	if !ok {
		level, message = slog.LevelWarn, text
	}
	if level >= slog.LevelInfo {
		l.latest = message
	}
	if !ok || level >= slog.LevelError {
		l.lines = append(l.lines, message)
		l.lines = l.lines[max(0, len(l.lines)-maxLast):]
	}
	l.log.Log(level, "Host process output", append([]any{"text", message}, fields...)...)
}

// parseLogLine parses a record from slog's JSON handler.
func parseLogLine(text string) (level slog.Level, message string, fields []any, ok bool) {
	var all map[string]any
	if json.Unmarshal([]byte(text), &all) != nil {
		return 0, "", nil, false
	}
	name, _ := all[slog.LevelKey].(string)
	message, isText := all[slog.MessageKey].(string)
	if level.UnmarshalText([]byte(name)) != nil || !isText {
		return 0, "", nil, false
	}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if key != slog.LevelKey && key != slog.MessageKey && key != slog.TimeKey {
			fields = append(fields, slog.Any(key, all[key]))
		}
	}
	if len(fields) > 0 {
		fields = []any{slog.Group("host", fields...)}
	}
	return level, message, fields, true
}

// latestMessage returns the most recent message, which shows what a slow start is waiting for.
func (l *hostLog) latestMessage() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return printable(l.latest)
}

// last returns the most recent error records and unstructured output.
func (l *hostLog) last() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := l.lines
	if partial := strings.TrimSpace(string(l.partial)); partial != "" {
		lines = append(slices.Clip(lines), partial)
	}
	return strings.Join(lines, "\n")
}
