// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/procfs"
)

const (
	testMeminfo = "MemTotal:       24617704 kB\nMemFree:  1 kB\nMemAvailable:   20000000 kB\nSwapTotal: 1024 kB\nHugePages_Total:       0\n"
	testRoute   = "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
		"wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0\n" +
		"eth0\t00000000\t0100000A\t0003\t0\t0\t100\t00000000\t0\t0\t0\n" +
		"eth0\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n"
	testRoute6 = "00000000000000000000000000000000 00 00000000000000000000000000000000 00 00000000000000000000000000000000 ffffffff 00000001 00000000 00200200       lo\n" +
		"00000000000000000000000000000000 00 00000000000000000000000000000000 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth0\n" +
		"fd000000000000000000000000000000 40 00000000000000000000000000000000 00 00000000000000000000000000000000 00000100 00000001 00000000 00000001    wlan0\n"
)

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// parseProcFile runs a procfs parser on a /proc that holds one file, and in which this process has PID 1.
func parseProcFile[T any](t *testing.T, name, text string, parse func(procfs.FS) (T, error)) T {
	t.Helper()
	dir := t.TempDir()
	put(t, filepath.Join(dir, "proc", name), text)
	if err := os.Symlink("1", filepath.Join(dir, "proc/self")); err != nil {
		t.Fatal(err)
	}
	return readProc(&Reader{SystemRoot: dir, Logger: slog.New(slog.DiscardHandler)}, parse)
}

// The gateway address of the pods is not an address at which the host can be reached.
func TestHostAddressesExcludeBridges(t *testing.T) {
	interfaces := []Interface{
		{Name: "cni0", Addresses: []netip.Addr{netip.MustParseAddr("10.88.0.1"), netip.MustParseAddr("fd00:88::1")}},
		{Name: "eth0", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.5")}},
	}
	for _, tt := range []struct {
		default4, default6 string
		want               []string
	}{
		{"eth0", "", []string{"192.0.2.5"}},
		{"", "", []string{"10.88.0.1", "fd00:88::1", "192.0.2.5"}},
	} {
		if diff := cmp.Diff(tt.want, defaultRoutes{tt.default4, tt.default6}.sort(interfaces)); diff != "" {
			t.Errorf("default routes %q and %q (-want +got):\n%s", tt.default4, tt.default6, diff)
		}
	}
	routed := []Interface{{Name: "lo", Addresses: []netip.Addr{netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("192.0.2.9")}}, {Name: "eth0"}}
	if diff := cmp.Diff([]string{"192.0.2.9"}, defaultRoutes{"eth0", ""}.sort(routed)); diff != "" {
		t.Errorf("a host whose own address is announced by BGP (-want +got):\n%s", diff)
	}
	routed[1].Addresses = []netip.Addr{netip.MustParseAddr("192.0.2.5")}
	routed[0].Addresses = append(routed[0].Addresses, netip.MustParseAddr("2001:db8::53"))
	if diff := cmp.Diff([]string{"192.0.2.5", "2001:db8::53"}, defaultRoutes{"eth0", ""}.sort(routed)); diff != "" {
		t.Errorf("a machine that has an address of a service, too (-want +got):\n%s", diff)
	}
	interfaces[1].Addresses = append(interfaces[1].Addresses, netip.MustParseAddr("2001:db8::5"))
	if diff := cmp.Diff([]string{"192.0.2.5", "2001:db8::5"}, defaultRoutes{"eth0", ""}.sort(interfaces)); diff != "" {
		t.Errorf("with a second address that has no default route (-want +got):\n%s", diff)
	}
}

func TestPodsGetReachableNameservers(t *testing.T) {
	const stub, wg = "search lan\nnameserver\t127.0.0.53\noptions edns0\n", "nameserver 192.0.2.53\n"
	for _, tt := range []struct{ own, resolved, want string }{
		{stub, wg, wg}, {stub, "", stub}, {"nameserver 192.0.2.1\n", wg, "nameserver 192.0.2.1\n"},
	} {
		dir := t.TempDir()
		put(t, filepath.Join(dir, "etc/resolv.conf"), tt.own)
		put(t, filepath.Join(dir, "run/systemd/resolve/resolv.conf"), tt.resolved)
		r := &Reader{SystemRoot: dir, Logger: slog.New(slog.DiscardHandler)}
		if got := r.resolvConf(); got != tt.want {
			t.Errorf("with %q and %q: %q, want %q", tt.own, tt.resolved, got, tt.want)
		}
	}
}

func TestParsers(t *testing.T) {
	for name, test := range map[string]struct{ got, want any }{
		"cpus, one":             {parseCPUList([]byte("0\n")), []int{0}},
		"cpus, ranges":          {parseCPUList([]byte("0-1,4,6-7")), []int{0, 1, 4, 6, 7}},
		"cpus, none":            {len(parseCPUList(nil)), 0},
		"cpus, backwards":       {len(parseCPUList([]byte("3-1"))), 0},
		"cpus, not a number":    {len(parseCPUList([]byte("0,1-x"))), 0},
		"os, quoted":            {parseOSRelease([]byte("ID=x\nPRETTY_NAME=\"A \\\"B\\\" \\$1\"\n")), `A "B" $1`},
		"os, single quotes":     {parseOSRelease([]byte("PRETTY_NAME='A B'\n")), "A B"},
		"os, bare":              {parseOSRelease([]byte("PRETTY_NAME=Alpine\n")), "Alpine"},
		"os, missing":           {parseOSRelease([]byte("NAME=x\n")), ""},
		"load, short":           {parseLoadavg([]byte("0.1 0.1")), uint64(0)},
		"route":                 {ipv4Routes.defaultRoute([]byte(testRoute)), "eth0"},
		"route, none":           {ipv4Routes.defaultRoute([]byte("Iface\n")), ""},
		"route, rejecting":      {ipv4Routes.defaultRoute([]byte("eth0 00000000 0 0201 0 0 0 00000000")), ""},
		"route, down":           {ipv4Routes.defaultRoute([]byte("eth0 00000000 0 0000 0 0 0 00000000")), ""},
		"route6":                {ipv6Routes.defaultRoute([]byte(testRoute6)), "eth0"},
		"huge pages":            {parseHugePageSizes([]string{"hugepages-1048576kB", "x", "hugepages-2048kB", "hugepages-kB", "hugepages-0kB", "hugepages-99999999999999kB", "hugepages-4MB"}), []uint64{2 << 20, 1 << 30}},
		"own cgroup, v1":        {parseProcFile(t, "1/cgroup", "3:cpu:/a\n", ownCgroup), ""},
		"meminfo, overflow":     {parseMeminfo([]byte("MemTotal: 18446744073709551615 kB"))["MemTotal"], uint64(0)},
		"meminfo, without unit": {parseMeminfo([]byte("HugePages_Total: 5"))["HugePages_Total"], uint64(0)},
		"meminfo, odd lines":    {parseMeminfo([]byte("  total: used:\nMem: 4 3 1\n\nMemTotal: 4 kB\n")), map[string]uint64{"MemTotal": 4096}},
	} {
		if diff := cmp.Diff(test.want, test.got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func FuzzParsers(f *testing.F) {
	for _, seed := range []string{testMeminfo, testRoute, testRoute6, "0.20 0.18 0.12 1/812 11206", `PRETTY_NAME="a"`, "'", `"`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(_ *testing.T, data []byte) { // no parser may panic
		parseMeminfo(data)
		parseLoadavg(data)
		parseOSRelease(data)
		parseUint(data)
		ipv4Routes.defaultRoute(data)
		ipv6Routes.defaultRoute(data)
		parseCgroups(data)
		parseHugePageSizes([]string{string(data)})
	})
}

func TestCgroupV1ListsOnlyEnabledControllers(t *testing.T) {
	got := parseCgroups([]byte("#subsys_name\thierarchy\tnum_cgroups\tenabled\npids\t5\t80\t1\nmemory\t0\t80\t0\ncpu\t3\t9\t1\nbroken\n"))
	if diff := cmp.Diff([]string{"cpu", "pids"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestSerialNumberSkipsPlaceholders(t *testing.T) {
	const product, board, tree = "sys/class/dmi/id/product_serial", "sys/class/dmi/id/board_serial", "proc/device-tree/serial-number"
	for want, files := range map[string]map[string]string{
		"PF3ABC12":         {product: "PF3ABC12\n", board: "L1HF0001\n"},
		"L1HF0001":         {product: "To Be Filled By O.E.M.\n", board: "L1HF0001\n"},
		"10000000a1b2c3d4": {tree: "10000000a1b2c3d4\x00"},
		"":                 {product: "Default string\n", board: " \n", tree: "0000000000000000\x00"},
	} {
		r := &Reader{SystemRoot: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}
		for path, text := range files {
			put(t, filepath.Join(r.SystemRoot, path), text)
		}
		if got := r.serialNumber(); got != want {
			t.Errorf("the serial number is %q with the files %q, want %q", got, files, want)
		}
	}
}
