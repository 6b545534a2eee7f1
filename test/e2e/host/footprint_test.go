// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/internal/host/connholder"
	"github.com/tombolo-dev/tombolo/internal/network/host/dnsproxy"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	// uploadBudget is the most bytes that a new SSH host receives until its node is Ready.
	uploadBudget = 20_000_000
	// anonymousBudget is the most anonymous memory of all of Tombolo's processes on an idle host. The rest of their memory is
	// pages of the binary, which the kernel can reclaim.
	anonymousBudget = 26_000_000
	// memoryWindow spans two of the periods at which an idle process releases memory, so it includes the peaks between them.
	memoryWindow = 65 * time.Second
)

// TestFootprintOnTheHost measures the values in docs/performance.md, and logs them.
func TestFootprintOnTheHost(t *testing.T) {
	t.Parallel()
	env := framework.SharedEnvironment(t)
	for _, link := range []string{"ssh", "tls"} {
		t.Run(link, func(t *testing.T) {
			t.Parallel()
			f := testnet.CreateIsolatedHost(t, framework.OnSharedNode(t), framework.UniqueName(t), func(node *framework.Node) {
				node.Bare = true
				// The budget applies to the default collector, but the host inherits the tests' environment, in which CI raises GOGC.
				node.HostEnv = append(node.HostEnv, "GOGC=100")
				if link == "ssh" {
					node.SSHUser = testbed.SSHUser
				}
			})
			before := receivedBytes(f)
			testnet.RunNode(f, "--cluster-dns", env.Cluster.ServiceCIDR().Addr().Next().Next().String())
			framework.Must(t, f.AwaitNodeReady(t.Context()))
			if link == "ssh" {
				info, err := os.Stat(env.Binary)
				framework.Must(t, err)
				received := receivedBytes(f) - before
				t.Logf("the host received %.1f MB for a binary of %.1f MB", megabytes(received), megabytes(info.Size()))
				if received > uploadBudget {
					t.Errorf("that is more than %d bytes; look for ReflectMethod in the output of go build -ldflags=-dumpdep", uploadBudget)
				}
			}
			held := f.SnapshotPod(f.CreatePod(f.NewPod("resident", "exec sleep 1d")))
			t.Logf("anonymous memory after the pod started: %s", measureHostMemory(f))
			idle := sampleIdleMemory(f)
			slices.SortFunc(idle, func(a, b hostMemory) int { return cmp.Compare(a.total(), b.total()) })
			t.Logf("anonymous memory while idle:\nminimum %s\nmedian %s\nmaximum %s", idle[0], idle[len(idle)/2], idle[len(idle)-1])
			f.AwaitPodReady(f.CreatePod(f.NewPod("next", "exec sleep 1d")))
			f.RequireUnchanged(held)
		})
	}
}

// receivedBytes returns the traffic that has arrived at the host's network interfaces, including packet headers.
func receivedBytes(f *framework.Fixture) (total int64) {
	f.Helper()
	table, err := f.Host.ExecInNetwork(f.Context(), "cat", "/proc/self/net/dev")
	framework.Must(f.T, err)
	for line := range strings.Lines(table) {
		if name, counters, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) != "lo" {
			var received int64
			_, err := fmt.Sscan(counters, &received)
			framework.Must(f.T, err)
			total += received
		}
	}
	return total
}

// hostMemory is the anonymous memory (RssAnon) in bytes of Tombolo's processes on a host.
type hostMemory struct{ host, holder, fallback int64 }

func (m hostMemory) total() int64 { return m.host + m.holder + m.fallback }

// String formats the values in MB.
func (m hostMemory) String() string {
	return fmt.Sprintf("%.1f MB (host process %.1f, connection holder %.1f, DNS fallback %.1f)",
		megabytes(m.total()), megabytes(m.host), megabytes(m.holder), megabytes(m.fallback))
}

func megabytes(bytes int64) float64 { return float64(bytes) / 1e6 }

// measureHostMemory measures the processes in the host's UTS namespace. It skips a process that exits meanwhile.
func measureHostMemory(f *framework.Fixture) (m hostMemory) {
	f.Helper()
	pid, err := f.Host.NamespacePID()
	framework.Must(f.T, err)
	namespace, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/uts", pid))
	framework.Must(f.T, err)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	framework.Must(f.T, err)
	for _, dir := range dirs {
		if own, _ := os.Readlink(dir + "/ns/uts"); own != namespace {
			continue
		}
		line, _ := os.ReadFile(dir + "/cmdline")
		status, _ := os.ReadFile(dir + "/status")
		program, args, _ := strings.Cut(string(line), "\x00")
		switch anonymous := anonymousBytes(status); {
		case program == connholder.Name:
			m.holder += anonymous
		case program == dnsproxy.FallbackName:
			m.fallback += anonymous
		case strings.HasPrefix(args, "host\x00"):
			m.host += anonymous
		}
	}
	return m
}

// anonymousBytes returns RssAnon from a process's status file, or zero if it is missing.
func anonymousBytes(status []byte) int64 {
	var kib int64
	_, value, _ := strings.Cut(string(status), "\nRssAnon:")
	_, _ = fmt.Sscan(value, &kib)
	return kib << 10
}

// sampleIdleMemory waits until the host has had no connection holder and has stayed within anonymousBudget for memoryWindow. It
// returns the samples of that window.
func sampleIdleMemory(f *framework.Fixture) (samples []hostMemory) {
	f.Helper()
	var since time.Time
	poll.Eventually(f.T, framework.Timeout+memoryWindow, "the idle host stays within its memory budget", func() error {
		m := measureHostMemory(f)
		if m.host == 0 || m.fallback == 0 || m.holder > 0 || m.total() > anonymousBudget {
			samples = nil
			return fmt.Errorf("anonymous memory is %s", m)
		}
		if samples = append(samples, m); len(samples) == 1 {
			since = time.Now()
		}
		if within := time.Since(since); within < memoryWindow {
			return fmt.Errorf("only for %v", within)
		}
		return nil
	})
	return samples
}
