// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package logtail

import (
	"fmt"
	"strings"
	"testing"
)

func TestBufferKeepsNewestWholeLines(t *testing.T) {
	var b Buffer
	for i := range 50_000 {
		fmt.Fprintf(&b, "line %d\n", i)
	}
	got := string(b.Bytes())
	if len(got) > MaxBytes || len(got) < MaxBytes-20 || !strings.HasPrefix(got, "line ") || !strings.HasSuffix(got, "line 49999\n") {
		t.Errorf("the buffer has %d bytes, from %.20q to %q", len(got), got, got[len(got)-20:])
	}
	fmt.Fprintln(&b, strings.Repeat("x", MaxBytes))
	fmt.Fprintln(&b, "next")
	if got := string(b.Bytes()); got != "next\n" {
		t.Errorf("after an oversized line, the buffer has %.40q", got)
	}
}
