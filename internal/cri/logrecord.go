// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"bytes"
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ParseLogRecord parses a line in the CRI log format, "<time> <stream> <tags> <text>". The text of a partial record is returned
// without its trailing newline. ok is false if the line is malformed.
func ParseLogRecord(line []byte) (at time.Time, stream runtimeapi.LogStreamType, text []byte, ok bool) {
	fields := bytes.SplitN(line, []byte(" "), 4)
	if len(fields) < 4 {
		return at, "", nil, false
	}
	at, err := time.Parse(time.RFC3339Nano, string(fields[0]))
	stream, text = runtimeapi.LogStreamType(fields[1]), fields[3]
	if tag, _, _ := bytes.Cut(fields[2], []byte(runtimeapi.LogTagDelimiter)); runtimeapi.LogTag(tag) == runtimeapi.LogTagPartial {
		text = bytes.TrimSuffix(text, []byte("\n"))
	}
	return at, stream, text, err == nil && (stream == runtimeapi.Stdout || stream == runtimeapi.Stderr)
}
