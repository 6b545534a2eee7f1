// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package delta

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
)

const (
	// historyBytes is how much of the messages before the previous one a History keeps.
	historyBytes = 16 << 10
	// blockBytes is the unit in which the history is indexed.
	blockBytes = 8
	// minCopy is the shortest copy that is smaller than a literal.
	minCopy = 4
)

// ErrInvalid means that a delta is malformed, or expands beyond the limit.
var ErrInvalid = errors.New("delta is malformed or too large")

// History holds the recent messages of one series. Sender and receiver each start with the zero value, and must process the same
// deltas in the same order.
type History struct {
	data     []byte
	previous int // where the previous message starts in data
}

func (h *History) add(message []byte) {
	kept := h.data[max(len(h.data)-historyBytes, 0):]
	h.data, h.previous = slices.Concat(kept, message), len(kept)
}

// Encode returns the delta of a message, and adds the message to the history.
func (h *History) Encode(message []byte) (delta []byte) {
	if bytes.Equal(message, h.data[h.previous:]) {
		return nil
	}
	blocks := make(map[[blockBytes]byte]int, len(h.data)/blockBytes)
	for at := 0; at+blockBytes <= len(h.data); at += blockBytes {
		blocks[[blockBytes]byte(h.data[at:])] = at
	}
	done, end := 0, h.previous // the ends of the last copy in message and in the history
	step := func(at, from, length int) {
		delta = append(binary.AppendUvarint(delta, uint64(at-done)), message[done:at]...) //nolint:gosec // at is not below done
		delta = binary.AppendUvarint(delta, uint64(length))                               //nolint:gosec // a length is not negative
		delta = binary.AppendVarint(delta, int64(from-(end+at-done)))
		done, end = at+length, from+length
	}
	for at := 0; at < len(message); at = max(at+1, done) {
		if from, length := h.longestMatch(message[at:], end+at-done, blocks); length >= minCopy {
			for at > done && from > 0 && message[at-1] == h.data[from-1] {
				at, from, length = at-1, from-1, length+1
			}
			step(at, from, length)
		}
	}
	if done < len(message) || len(delta) == 0 {
		step(len(message), end+len(message)-done, 0)
	}
	h.add(message)
	return delta
}

// longestMatch finds a prefix of rest in the history. It tries the expected position, the two next to it, because a varint's length
// may have changed, and the index.
func (h *History) longestMatch(rest []byte, expected int, blocks map[[blockBytes]byte]int) (from, length int) {
	candidates := [...]int{expected, expected - 1, expected + 1, -1}
	if len(rest) >= blockBytes {
		if at, ok := blocks[[blockBytes]byte(rest)]; ok {
			candidates[3] = at
		}
	}
	for _, at := range candidates {
		n := 0
		for at >= 0 && at+n < len(h.data) && n < len(rest) && h.data[at+n] == rest[n] {
			n++
		}
		if n > length {
			from, length = at, n
		}
	}
	return from, length
}

// Decode returns the message of a delta from an untrusted peer, and adds the message to the history. The caller must not modify the
// message, which has at most limit bytes.
func (h *History) Decode(delta []byte, limit int) (message []byte, err error) {
	if len(delta) == 0 {
		return h.data[h.previous:], nil
	}
	for in, end := bytes.NewBuffer(delta), int64(h.previous); in.Len() > 0; {
		literal, err := binary.ReadUvarint(in)
		if err != nil || literal > uint64(min(in.Len(), limit-len(message))) { // message never exceeds limit
			return nil, ErrInvalid
		}
		message = append(message, in.Next(int(literal))...) //nolint:gosec // checked above
		length, lengthErr := binary.ReadUvarint(in)
		shift, shiftErr := binary.ReadVarint(in)
		if lengthErr != nil || shiftErr != nil || length > uint64(limit-len(message)) { //nolint:gosec // message never exceeds limit
			return nil, ErrInvalid
		}
		if length > 0 {
			from := end + int64(literal) + shift                                             //nolint:gosec // an overflow is negative
			if end = from + int64(length); from < 0 || end < 0 || end > int64(len(h.data)) { //nolint:gosec // checked above
				return nil, ErrInvalid
			}
			message = append(message, h.data[from:end]...)
		}
	}
	h.add(message)
	return message, nil
}
