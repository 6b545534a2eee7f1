// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"os"
	"sync"
	"sync/atomic"

	"github.com/tombolo-dev/tombolo/internal/host/gpu"
)

// gpuMemory holds what Reader remembers about the GPUs.
type gpuMemory struct {
	scan    sync.Once
	hasCard bool
	// ignoresCDI is the runtime's last response, so that its outage does not change the Node's label.
	ignoresCDI atomic.Bool
}

// gpuState calls the runtime only on a machine with NVIDIA's driver and toolkit.
func (r *Reader) gpuState(ctx context.Context) gpu.State {
	system := os.DirFS(r.SystemRoot)
	r.gpu.scan.Do(func() { r.gpu.hasCard = gpu.HasCard(system) })
	if state := gpu.Detect(system, r.gpu.hasCard); state != gpu.Ready {
		return state
	}
	ctx, cancel := context.WithTimeout(ctx, RuntimeTimeout)
	defer cancel()
	if why, err := r.Runtime.IgnoresCDI(ctx); err == nil {
		r.gpu.ignoresCDI.Store(why != "")
	}
	if r.gpu.ignoresCDI.Load() {
		return gpu.NoCDI
	}
	return gpu.Ready
}
