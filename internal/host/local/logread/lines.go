// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package logread

import (
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// stampFormat is the timestamp format of kubectl logs --timestamps.
const stampFormat = "2006-01-02T15:04:05.000000000Z07:00"

// maxRecordBytes bounds the memory for one record. containerd splits lines into records of 16 KiB, unless configured otherwise.
const maxRecordBytes = 16 << 20

// truncated ends a record that exceeds maxRecordBytes. An error instead would hide the rest of the log.
const truncated = "\n[error: this log record is larger than 16 MiB, the limit for one record; the rest of it is omitted]\n"

// errLimitReached stops reading once LimitBytes have been written.
var errLimitReached = errors.New("byte limit reached")

// lines converts CRI log records to output lines.
type lines struct {
	req      host.LogRequest
	to       map[runtimeapi.LogStreamType]io.Writer // a nil writer omits the stream
	left     int64                                  // bytes until LimitBytes
	partial  []byte                                 // an incomplete record
	skipping bool                                   // the rest of an oversized record follows
	midLine  bool                                   // the last written record did not end its line
}

func newLines(req host.LogRequest, stdout, stderr io.Writer) *lines {
	l := &lines{
		req:  req,
		left: req.LimitBytes,
		to:   map[runtimeapi.LogStreamType]io.Writer{runtimeapi.Stdout: stdout, runtimeapi.Stderr: stderr},
	}
	if l.left < 0 {
		l.left = math.MaxInt64
	}
	return l
}

// add buffers part of a record, and writes the record if last is set.
func (l *lines) add(part []byte, last bool) error {
	if l.skipping {
		l.skipping = !last
		return nil
	}
	if room := maxRecordBytes - len(l.partial); len(part) > room {
		notice := truncated
		if l.req.Timestamps {
			notice = " " + strings.TrimPrefix(notice, "\n") // a collector would give the present time to a line without a timestamp
		}
		record := slices.Concat(l.partial, part[:room], []byte(notice))
		l.partial, l.skipping = nil, !last
		return l.write(record)
	}
	if !last || len(l.partial) > 0 {
		l.partial = append(l.partial, part...)
		part = l.partial
	}
	if !last {
		return nil
	}
	l.partial = l.partial[:0]
	return l.write(part)
}

// flush writes a buffered record that will never be completed, for example because the disk was full.
func (l *lines) flush() error { return l.add(nil, len(l.partial) > 0 || l.skipping) }

// write applies the request's filters to a record and writes the result. It skips data that is not in the CRI log format.
func (l *lines) write(record []byte) error {
	at, stream, text, ok := cri.ParseLogRecord(record)
	if !ok {
		return nil
	}
	to := l.to[stream]
	if to == nil || at.Before(l.req.Since) {
		return nil
	}
	stamped := l.req.Timestamps && !l.midLine
	l.midLine = len(text) > 0 && text[len(text)-1] != '\n'
	if stamped {
		text = append(append(at.AppendFormat(nil, stampFormat), ' '), text...)
	}
	n, err := to.Write(text[:min(int64(len(text)), l.left)])
	l.left -= int64(n)
	if err == nil && l.left <= 0 {
		return errLimitReached
	}
	return err
}
