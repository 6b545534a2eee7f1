// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package unmap

import (
	"os"
	"strconv"
	"strings"
	"syscall"
)

// region is a range of virtual addresses.
type region struct{ start, end uint64 }

// Binary drops the page table entries of the running binary's code and constants. The mappings stay valid, so other goroutines
// may keep running.
func Binary() error {
	binary, err := os.Readlink("/proc/self/exe")
	if err != nil {
		return err
	}
	smaps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		return err
	}
	for _, r := range cleanRegions(string(smaps), binary) {
		// Unlike MADV_PAGEOUT, this leaves the page cache alone, so the next pod start does not wait for the disk.
		if _, _, errno := syscall.Syscall(syscall.SYS_MADVISE, uintptr(r.start), uintptr(r.end-r.start), syscall.MADV_DONTNEED); errno != 0 {
			return os.NewSyscallError("madvise", errno)
		}
	}
	return nil
}

// cleanRegions returns the read-only mappings of file in smaps (see proc_pid_smaps(5)) that equal the file's content. It omits a
// mapping with a private copy of any page, such as relocated data or a breakpoint, because MADV_DONTNEED would discard the copy.
func cleanRegions(smaps, file string) []region {
	var (
		clean     []region
		current   region
		candidate bool
		uncopied  int // how many of the current mapping's fields Anonymous and Swap are zero
	)
	for line := range strings.Lines(smaps) {
		key, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch {
		case !strings.HasSuffix(key, ":"):
			current, candidate = parseRegion(key)
			readOnly := strings.HasPrefix(rest, "r--p ") || strings.HasPrefix(rest, "r-xp ")
			candidate, uncopied = candidate && readOnly && strings.HasSuffix(rest, " "+file), 0
		case candidate && (key == "Anonymous:" || key == "Swap:") && strings.TrimSpace(rest) == "0 kB":
			if uncopied++; uncopied == 2 {
				clean = append(clean, current)
			}
		}
	}
	return clean
}

// parseRegion parses two hexadecimal addresses that are joined by a hyphen.
func parseRegion(text string) (region, bool) {
	from, to, _ := strings.Cut(text, "-")
	start, startErr := strconv.ParseUint(from, 16, 64)
	end, endErr := strconv.ParseUint(to, 16, 64)
	return region{start, end}, startErr == nil && endErr == nil
}
