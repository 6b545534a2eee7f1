// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stats

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

// Runtime is the part of the CRI that a Service uses.
type Runtime interface {
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
	ContainerProcess(ctx context.Context, id string) (cri.Process, error)
	SandboxProcess(ctx context.Context, id string) (cri.Process, error)
}

// Service implements StatsService.
type Service struct {
	statspb.UnimplementedStatsServiceServer
	Dirs    *poddir.Manager
	Runtime Runtime
	// SystemRoot is the directory that contains /proc and /sys.
	SystemRoot string
	// Timeout bounds the time spent walking the files of one pod.
	Timeout time.Duration

	containers, sandboxes processCache
}

// Register adds the service to a server.
func (s *Service) Register(server grpc.ServiceRegistrar) {
	statspb.RegisterStatsServiceServer(server, s)
}

// ReadCounters reads the counters of the machine, and of the requested containers and sandboxes that it can inspect.
func (s *Service) ReadCounters(ctx context.Context, req *statspb.ReadCountersRequest) (*statspb.ReadCountersResponse, error) {
	out := &statspb.ReadCountersResponse{
		Containers: map[string]*statspb.Container{}, Sandboxes: map[string]*statspb.Sandbox{}, Machine: s.machineCounters(),
	}
	for id, process := range s.containers.locate(ctx, req.GetContainerIds(), s.Runtime.ContainerProcess) {
		if counters := s.cgroupCounters(process.CgroupsPath); counters != nil {
			out.Containers[id] = counters
		}
	}
	for id, process := range s.sandboxes.locate(ctx, req.GetSandboxIds(), s.Runtime.SandboxProcess) {
		out.Sandboxes[id] = &statspb.Sandbox{Image: process.Image, Interfaces: s.sandboxInterfaces(id, process.PID)}
	}
	return out, nil
}

// inspectTimeout bounds one verbose status call, so that a stuck shim does not hide the other containers.
const inspectTimeout = time.Second

// processCache remembers the processes of the latest request, because a verbose status is expensive and does not change.
type processCache struct {
	mu    sync.Mutex
	known map[string]cri.Process // replaced, never modified
}

// locate returns the processes of those IDs that belong to Tombolo.
func (c *processCache) locate(ctx context.Context, ids []string, inspect func(context.Context, string) (cri.Process, error)) map[string]cri.Process {
	if len(ids) == 0 {
		return nil
	}
	c.mu.Lock()
	before := c.known
	c.mu.Unlock()
	found := map[string]cri.Process{}
	for _, id := range ids {
		process, known := before[id]
		if !known {
			inspecting, cancel := context.WithTimeout(ctx, inspectTimeout)
			var err error
			process, err = inspect(inspecting, id)
			cancel()
			known = err == nil && process.Node != ""
		}
		if known {
			found[id] = process
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known = found
	return found
}
