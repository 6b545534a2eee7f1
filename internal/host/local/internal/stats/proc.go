// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stats

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

// machineCounters returns the host's counters. A part that cannot be read stays unset.
func (s *Service) machineCounters() *statspb.Machine {
	proc, err := procfs.NewFS(filepath.Join(s.SystemRoot, "proc"))
	if err != nil {
		return nil
	}
	out := &statspb.Machine{}
	if devices, err := proc.NetDev(); err == nil {
		maps.DeleteFunc(devices, func(name string, _ procfs.NetDevLine) bool { return strings.HasPrefix(name, "veth") })
		out.Interfaces = interfaces(devices)
	}
	routes, _ := proc.NetRoute()
	if i := slices.IndexFunc(routes, func(r procfs.NetRouteLine) bool { return r.Mask == 0 }); i >= 0 {
		out.DefaultInterface = strings.ToValidUTF8(routes[i].Iface, "?")
	}
	if memory, err := proc.Meminfo(); err == nil {
		out.MemoryUsageBytes = ptr.Deref(memory.MemTotalBytes, 0) - ptr.Deref(memory.MemFreeBytes, 0)
		out.MemoryRssBytes = ptr.Deref(memory.AnonPagesBytes, 0)
	}
	return out
}

// sandboxInterfaces returns the counters in the network namespace of a sandbox's process. It returns nil if the PID names another
// process, as it does after the sandbox has exited or if this process has its own PID namespace.
func (s *Service) sandboxInterfaces(id string, pid int) []*statspb.Interface {
	proc, err := procfs.NewFS(filepath.Join(s.SystemRoot, "proc"))
	if err != nil {
		return nil
	}
	process, err := proc.Proc(pid)
	if err != nil {
		return nil
	}
	groups, _ := process.Cgroups()
	if !slices.ContainsFunc(groups, func(g procfs.Cgroup) bool { return strings.Contains(g.Path, id) }) {
		return nil
	}
	devices, err := process.NetDev()
	if err != nil {
		return nil
	}
	return interfaces(devices)
}

func interfaces(devices procfs.NetDev) []*statspb.Interface {
	var out []*statspb.Interface
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		if d := devices[name]; name != "lo" {
			out = append(out, &statspb.Interface{
				Name:        strings.ToValidUTF8(name, "?"), // a pod can choose a name that protobuf would reject
				Received:    &statspb.Traffic{Bytes: d.RxBytes, Packets: d.RxPackets, Errors: d.RxErrors, Dropped: d.RxDropped},
				Transmitted: &statspb.Traffic{Bytes: d.TxBytes, Packets: d.TxPackets, Errors: d.TxErrors, Dropped: d.TxDropped},
			})
		}
	}
	return out
}
