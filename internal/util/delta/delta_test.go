// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package delta

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
)

func noise(seed byte, n int) []byte {
	data := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(data)
	return data
}

// transfer passes the messages from one History to another, and returns the last delta.
func transfer(t *testing.T, messages ...[]byte) (delta []byte) {
	t.Helper()
	var sender, receiver History
	for i, message := range messages {
		delta = sender.Encode(message)
		if got, err := receiver.Decode(delta, 1<<20); err != nil || !bytes.Equal(got, message) {
			t.Fatalf("message %d: got %q and %v, want %q", i, got, err, message)
		}
	}
	return delta
}

func TestDeltaSizeFollowsTheChange(t *testing.T) {
	a, b, c, large := noise(1, 500), noise(2, 500), noise(3, 500), noise(4, 4*historyBytes)
	for name, tc := range map[string]struct {
		messages [][]byte
		most     int
	}{
		"unchanged":        {[][]byte{a, a}, 0},
		"emptied":          {[][]byte{a, nil}, 3},
		"replaced byte":    {[][]byte{slices.Concat(a, []byte{1}, b), slices.Concat(a, []byte{2}, b)}, 9},
		"longer number":    {[][]byte{slices.Concat(a, []byte{1}, b), slices.Concat(a, []byte{2, 3}, b)}, 10},
		"reordered":        {[][]byte{slices.Concat(a, b, c), slices.Concat(c, a, b)}, 15},
		"earlier message":  {[][]byte{a, b, c, a}, 5},
		"large with a new": {[][]byte{large, slices.Concat(large, []byte{1})}, 10},
		"unrelated":        {[][]byte{a, b}, len(b) + 4},
	} {
		if got := len(transfer(t, tc.messages...)); got > tc.most {
			t.Errorf("%s: the delta has %d bytes, want at most %d", name, got, tc.most)
		}
	}
}

// Both ends of a link must decode a delta alike, whatever their versions.
func TestDecodeIsStable(t *testing.T) {
	h := History{data: []byte("older|0123456789"), previous: 6}
	got, err := h.Decode([]byte("\x00\x03\x00"+"\x01x\x04\x00"+"\x00\x05\x1b"), 100)
	if want := "012x4567older"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestDecodeRejectsInvalidDeltas(t *testing.T) {
	for name, delta := range map[string]string{
		"truncated literal":  "\x05ab",
		"truncated step":     "\x01a\x01",
		"copy before start":  "\x00\x01\x01",
		"copy beyond end":    "\x00\x05\x0c",
		"position overflows": "\x00\x05\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01",
		"exceeds the limit":  "\x00\x0a\x00\x00\x0a\x13",
	} {
		h := History{data: []byte("0123456789")}
		if got, err := h.Decode([]byte(delta), 15); !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: got %q and %v", name, got, err)
		}
	}
}

func FuzzDelta(f *testing.F) {
	f.Add([]byte("0123456789 abcdefgh 0123456789"), []byte("abcdefgh 01234x6789"))
	f.Add([]byte("0123456789"), []byte("\x00\x0a\x00\x00\x0a\x13"))
	f.Fuzz(func(t *testing.T, a, b []byte) {
		transfer(t, a, b, slices.Concat(b, a), a)
		const limit = 64
		h := History{data: a[:min(len(a), limit)]}
		if got, _ := h.Decode(b, limit); len(got) > limit {
			t.Errorf("the message has %d bytes", len(got))
		}
	})
}
