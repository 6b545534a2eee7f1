// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package logtail

import (
	"bytes"
	"sync"
)

// MaxBytes is how much a Buffer keeps. It is small because the lines may cross a metered link.
const MaxBytes = 128 << 10

// Buffer is an io.Writer that keeps the newest lines. The zero value is empty. It is safe for concurrent use.
type Buffer struct {
	mu   sync.Mutex
	data []byte
}

// Write drops the oldest lines that no longer fit. It drops only whole lines, because the rest of a line could hold a token that is
// no longer recognizable.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.data = append(b.data, p...); len(b.data) > MaxBytes; {
		_, b.data, _ = bytes.Cut(b.data, []byte("\n"))
	}
	return len(p), nil
}

// Bytes returns a copy of the lines.
func (b *Buffer) Bytes() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return bytes.Clone(b.data)
}
