// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"bytes"
	"encoding/hex"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/utils/cpuset"
)

// The name format of the huge page directories in /sys, and the largest page size that is accepted, in KiB.
const (
	hugePagesPrefix = "hugepages-"
	hugePagesSuffix = "kB"
	maxHugePageKiB  = 1 << 40
)

// parseMeminfo returns the sizes in /proc/meminfo in bytes, by name. It skips the blank and multi-column lines of some kernels,
// on which procfs panics or rejects the whole file, leaving the node without memory capacity.
func parseMeminfo(data []byte) map[string]uint64 {
	out := map[string]uint64{}
	for line := range strings.Lines(string(data)) {
		name, value, _ := strings.Cut(line, ":")
		fields := strings.Fields(value)
		if len(fields) != 2 || fields[1] != "kB" {
			continue
		}
		if n, err := strconv.ParseUint(fields[0], 10, 64); err == nil && n <= math.MaxUint64/1024 {
			out[name] = n * 1024
		}
	}
	return out
}

// parseLoadavg returns the number of processes and threads in /proc/loadavg, a field that procfs does not expose.
func parseLoadavg(data []byte) uint64 {
	fields := strings.Fields(string(data))
	if len(fields) < 4 {
		return 0
	}
	_, total, _ := strings.Cut(fields[3], "/")
	return parseUint([]byte(total))
}

// parseUint parses a file that holds one number. It returns 0 for any other content.
func parseUint(data []byte) uint64 {
	n, err := strconv.ParseUint(string(bytes.TrimSpace(data)), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// parseHugePageSizes converts directory names such as hugepages-2048kB to sizes in bytes, in ascending order.
func parseHugePageSizes(names []string) []uint64 {
	var out []uint64
	for _, name := range names {
		size, begins := strings.CutPrefix(name, hugePagesPrefix)
		size, ends := strings.CutSuffix(size, hugePagesSuffix)
		if !begins || !ends {
			continue
		}
		if n, err := strconv.ParseUint(size, 10, 64); err == nil && n > 0 && n <= maxHugePageKiB {
			out = append(out, n*1024)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// ownCgroup returns the cgroup v2 path of this process, or "" if it has none.
func ownCgroup(proc procfs.FS) (string, error) {
	self, err := proc.Self()
	if err != nil {
		return "", err
	}
	cgroups, err := self.Cgroups()
	if i := slices.IndexFunc(cgroups, func(c procfs.Cgroup) bool { return c.HierarchyID == 0 }); i >= 0 {
		return cgroups[i].Path, nil
	}
	return "", err
}

// parseCPUList returns the IDs in a list such as "0-3,8", in ascending order. An invalid list has none.
func parseCPUList(data []byte) []int {
	cpus, _ := cpuset.Parse(string(bytes.TrimSpace(data)))
	return cpus.List()
}

// parseOSRelease returns PRETTY_NAME from an os-release file, which uses shell assignment syntax.
func parseOSRelease(data []byte) string {
	for line := range bytes.Lines(data) {
		value, ok := strings.CutPrefix(strings.TrimSpace(string(line)), "PRETTY_NAME=")
		if ok {
			return unquoteShell(value)
		}
	}
	return ""
}

// unquoteShell removes the quotes and backslash escapes from one shell word.
func unquoteShell(word string) string {
	if len(word) < 2 {
		return word
	}
	quote := word[0]
	if (quote != '"' && quote != '\'') || word[len(word)-1] != quote {
		return word
	}
	word = word[1 : len(word)-1]
	if quote == '"' {
		word = strings.NewReplacer(`\"`, `"`, `\$`, `$`, `\\`, `\`, "\\`", "`").Replace(word)
	}
	return word
}

// Route flags from the kernel's route.h.
const (
	routeUp     = 0x1
	routeReject = 0x200
)

// routeFormat holds the column indexes of a routing table in /proc/net, and the base of its metrics. procfs is not used: it
// lacks ipv6_route, and it parses the hexadecimal flags of route as decimal, which loses routeReject.
type routeFormat struct{ iface, destination, mask, flags, metric, metricBase int }

var (
	ipv4Routes = routeFormat{iface: 0, destination: 1, mask: 7, flags: 3, metric: 6, metricBase: 10}
	ipv6Routes = routeFormat{iface: 9, destination: 0, mask: 1, flags: 8, metric: 5, metricBase: 16}
)

// defaultRoute returns the interface of the default route with the lowest metric, or "" if there is none.
func (f routeFormat) defaultRoute(data []byte) string {
	best, lowest := "", uint64(math.MaxUint64)
	for line := range bytes.Lines(data) {
		fields := strings.Fields(string(line))
		if len(fields) <= max(f.iface, f.mask) || !isZeroHex(fields[f.destination]) || !isZeroHex(fields[f.mask]) {
			continue
		}
		flags, err := strconv.ParseUint(fields[f.flags], 16, 64)
		if err != nil || flags&routeUp == 0 || flags&routeReject != 0 {
			continue
		}
		metric, err := strconv.ParseUint(fields[f.metric], f.metricBase, 64)
		if err == nil && metric < lowest {
			best, lowest = fields[f.iface], metric
		}
	}
	return best
}

func isZeroHex(text string) bool {
	raw, err := hex.DecodeString(text)
	return err == nil && len(raw) > 0 && len(bytes.Trim(raw, "\x00")) == 0
}

// parseCgroups returns the enabled controllers in /proc/cgroups, sorted by name. Unlike procfs, it skips a malformed line.
func parseCgroups(data []byte) []string {
	var names []string
	for line := range strings.Lines(string(data)) {
		if fields := strings.Fields(line); len(fields) == 4 && fields[3] == "1" {
			names = append(names, fields[0])
		}
	}
	slices.Sort(names)
	return names
}

// cpuTime returns the CPU time used, without idle, iowait and steal; guest time is part of user time. procfs divides the
// kernel's ticks of 10 ms into seconds, and rounding restores the exact count.
func cpuTime(s procfs.CPUStat) time.Duration {
	return time.Duration(math.Round((s.User+s.Nice+s.System+s.IRQ+s.SoftIRQ)*100)) * 10 * time.Millisecond
}
