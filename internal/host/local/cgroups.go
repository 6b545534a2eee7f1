// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"fmt"
	"sync"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// CgroupManager creates and removes pod cgroups. Calls for the same pod never overlap.
type CgroupManager interface {
	Ensure(pod host.PodCgroup) (parent string, err error)
	SetTiers(cpus int, burstableShares int64) error
	// Exists reports whether the pod's cgroup exists, even partially.
	Exists(uid types.UID) bool
	// Remove kills the processes left in the pod's cgroup and removes it. A missing cgroup is not an error.
	Remove(uid types.UID) error
}

// listingsAfterRemoval is the number of ListPods calls that check whether the cgroup of a removed pod has reappeared. Pod garbage
// collection runs every minute, and the runtime has four minutes to create a sandbox.
const listingsAfterRemoval = 6

// podCgroups selects the CgroupManager for the runtime's cgroup driver and tracks the cgroups of recently removed pods.
type podCgroups struct {
	open         func(driver string) CgroupManager
	detectDriver func(context.Context) (string, error)

	mu      sync.Mutex
	driver  string // the driver that manager was opened for
	manager CgroupManager
	removed map[types.UID]int // remaining cgroup checks per removed pod
}

// trackRemoved starts checking for the cgroup of a removed pod: an in-flight sandbox creation may still fail and leak it.
func (p *podCgroups) trackRemoved(uid types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.removed[uid] = listingsAfterRemoval
}

// leaked returns the removed pods whose cgroup has reappeared.
func (p *podCgroups) leaked() []types.UID {
	p.mu.Lock()
	defer p.mu.Unlock()
	var out []types.UID
	for uid, left := range p.removed {
		if p.manager != nil && p.manager.Exists(uid) {
			out = append(out, uid)
			continue
		}
		if p.removed[uid] = left - 1; left <= 1 {
			delete(p.removed, uid)
		}
	}
	return out
}

// setDriver returns the manager for driver. The runtime's cgroup driver can change when the runtime restarts.
func (p *podCgroups) setDriver(driver string) CgroupManager {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.driver != driver {
		p.driver, p.manager = driver, p.open(driver)
	}
	return p.manager
}

// refresh queries the runtime's cgroup driver and returns its manager. It returns NotImplemented if the runtime reports no
// driver: a cgroup of the wrong driver would prevent containers from starting, or leave them outside the pod's limits.
func (p *podCgroups) refresh(ctx context.Context) (CgroupManager, error) {
	driver, err := p.detectDriver(ctx)
	if err != nil {
		return nil, err
	}
	return p.setDriver(driver), nil
}

// cached returns the manager for the last known cgroup driver, and queries the runtime only if no driver is known yet.
func (p *podCgroups) cached(ctx context.Context) (CgroupManager, error) {
	p.mu.Lock()
	manager := p.manager
	p.mu.Unlock()
	if manager == nil {
		return p.refresh(ctx)
	}
	return manager, nil
}

func (p *podCgroups) exists(ctx context.Context, uid types.UID) bool {
	manager, err := p.cached(ctx)
	return err == nil && manager.Exists(uid)
}

// remove removes the cgroup of a pod. The caller holds the pod's lock.
func (p *podCgroups) remove(ctx context.Context, uid types.UID) error {
	manager, err := p.cached(ctx)
	switch {
	case errdefs.IsNotImplemented(err):
		return nil
	case err != nil:
		return err
	}
	return manager.Remove(uid)
}

// EnsurePodCgroup creates the cgroup of a pod. RemovePod removes it together with the pod directory.
func (h *Host) EnsurePodCgroup(ctx context.Context, pod host.PodCgroup) (string, error) {
	if err := validate.UID(pod.UID); err != nil {
		return "", err
	}
	switch pod.Class {
	case v1.PodQOSGuaranteed, v1.PodQOSBurstable, v1.PodQOSBestEffort:
	default:
		return "", fmt.Errorf("unknown QoS class %q: %w", pod.Class, errdefs.ErrInvalidArgument)
	}
	manager, err := h.cgroups.refresh(ctx)
	if err != nil {
		return "", err
	}
	defer h.dirs.Lock(pod.UID)()
	// Garbage collection finds the cgroup through the pod directory.
	if err := fsutil.EnsureDir(h.dirs.Root, poddir.Path(pod.UID), fsutil.PrivateDirMode); err != nil {
		return "", err
	}
	return manager.Ensure(pod)
}

// SetCgroupTiers sets the CPU weights of the QoS cgroups.
func (h *Host) SetCgroupTiers(ctx context.Context, burstableShares int64) error {
	manager, err := h.cgroups.cached(ctx)
	if err != nil {
		return err
	}
	return manager.SetTiers(h.machine.CPUs(), burstableShares)
}
