// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package oomlog

import (
	"errors"
	"log/slog"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/host"
)

const (
	// maxKills is how many kills a Reader remembers.
	maxKills = 8
	// maxRecord is the kernel's limit for one record of /dev/kmsg.
	maxRecord = 8 << 10
)

// killRecord matches a record "priority,sequence,...;message". A kill for a cgroup's limit begins with "Memory cgroup" instead, and
// is reported in the container's status.
var killRecord = regexp.MustCompile(`(?m)^\d+,(\d+),[^;]*;Out of memory[^:\n]*: Kill(?:ed)? process (\d+) \((.{0,64}?)\)(?: |$)`)

// Reader reads the kernel log.
type Reader struct {
	// Path is that of /dev/kmsg.
	Path   string
	Logger *slog.Logger

	mu    sync.Mutex
	tried bool
	fd    int // valid if buffer is set
	// buffer is nil unless the log is open.
	buffer []byte
	kills  []host.OOMKill
}

// Kills returns the most recent kills that the kernel has logged, oldest first.
func (r *Reader) Kills() []host.OOMKill {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.tried {
		r.open()
	}
	for r.buffer != nil {
		n, err := unix.Read(r.fd, r.buffer)
		if errors.Is(err, unix.EPIPE) || errors.Is(err, unix.EINTR) { // EPIPE: the kernel overwrote unread records
			continue
		}
		if n <= 0 {
			break
		}
		r.kills = append(r.kills, parse(r.buffer[:n])...)
		r.kills = r.kills[max(len(r.kills)-maxKills, 0):]
	}
	return slices.Clone(r.kills)
}

func (r *Reader) open() {
	r.tried = true
	// An os.File would wait for the next record instead of returning EAGAIN.
	fd, err := unix.Open(r.Path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		r.Logger.Info("Kernel log is not readable; the node reports no SystemOOM events", "path", r.Path, "error", err)
		return
	}
	r.fd, r.buffer = fd, make([]byte, maxRecord)
}

// Close closes the kernel log.
func (r *Reader) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.buffer != nil {
		_ = unix.Close(r.fd) // nothing was written
	}
	r.tried, r.buffer = true, nil
}

func parse(records []byte) (kills []host.OOMKill) {
	for _, match := range killRecord.FindAllSubmatch(records, -1) {
		sequence, err1 := strconv.ParseUint(string(match[1]), 10, 64)
		pid, err2 := strconv.ParseInt(string(match[2]), 10, 64)
		if err1 == nil && err2 == nil {
			kills = append(kills, host.OOMKill{Sequence: sequence, PID: pid, Process: strings.ToValidUTF8(string(match[3]), "\uFFFD")})
		}
	}
	return kills
}
