// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package unmap

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestOnlyUnmodifiedReadOnlyPagesOfTheBinaryAreUnmapped(t *testing.T) {
	const binary = "/opt/my bin/tombolo (deleted)"
	mapping := func(addresses, mode, file string, anonymous, swap int) string {
		return fmt.Sprintf("%s %s 00000000 fe:00 42     %s\nRss:  64 kB\nAnonymous:  %d kB\nSwap:  %d kB\nSwapPss:  0 kB\nVmFlags: rd mr\n",
			addresses, mode, file, anonymous, swap)
	}
	smaps := mapping("1000-2000", "r-xp", binary, 0, 0) +
		mapping("2000-3000", "r--p", binary, 4, 0) + // relocated
		mapping("3000-4000", "r--p", binary, 0, 4) + // relocated, then swapped out
		mapping("4000-5000", "rw-p", binary, 0, 0) +
		mapping("5000-6000", "r--p", "", 0, 0) +
		mapping("6000-7000", "r--p", "/other"+binary, 0, 0) +
		mapping("7000-", "r--p", binary, 0, 0) +
		"8000-9000 r--p 00000000 fe:00 42     " + binary + "\nRss:  64 kB\n" + // nothing is known about copies
		mapping("a000-b000", "r--p", binary, 0, 0)
	if got, want := cleanRegions(smaps, binary), []region{{0x1000, 0x2000}, {0xa000, 0xb000}}; !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

func TestUnmappingShrinksTheProcess(t *testing.T) {
	mapped := func() int {
		t.Helper()
		rollup, err := os.ReadFile("/proc/self/smaps_rollup") // exact, unlike the counters in status
		if err != nil {
			t.Fatal(err)
		}
		field := func(name string) (kib int) {
			_, value, _ := strings.Cut(string(rollup), "\n"+name+":")
			if _, err := fmt.Sscan(value, &kib); err != nil {
				t.Fatal(err)
			}
			return kib
		}
		return field("Rss") - field("Anonymous")
	}
	before := mapped()
	if err := Binary(); err != nil {
		t.Fatal(err)
	}
	if after := mapped(); after >= before {
		t.Errorf("%d KiB of files are mapped, and %d KiB were before", after, before)
	}
}
