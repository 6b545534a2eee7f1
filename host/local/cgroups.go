// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/host/local/podcgroup"
)

// CgroupManager makes and removes control groups. Calls for one pod do not overlap.
type CgroupManager interface {
	Ensure(pod host.PodCgroup) (parent string, err error)
	SetTiers(cpus int, burstableShares int64) error
	// Exists says whether the pod has a group, or a part of one.
	Exists(uid types.UID) bool
	// Remove also kills what is left in the pod's group. Missing is success.
	Remove(uid types.UID) error
}

// listingsAfterRemoval is how often pods are listed until nobody looks any more whether a removed one has a control group again. The garbage
// of pods is collected each minute, and a runtime is given four minutes to make a sandbox.
const listingsAfterRemoval = 6

// podCgroups are the control groups of pods. Which way they are made is known when the runtime has told its driver.
type podCgroups struct {
	open func(driver string) CgroupManager

	mu      sync.Mutex
	driver  string // that of the manager
	manager CgroupManager
	removed map[types.UID]int // pods that were removed, and in how many listings they are looked for yet
}

// remember has a removed pod looked for: the runtime may still fail to start a sandbox of it, and leave its control group.
func (p *podCgroups) remember(uid types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.removed == nil {
		p.removed = map[types.UID]int{}
	}
	p.removed[uid] = listingsAfterRemoval
}

// returned are the removed pods that have a control group again.
func (p *podCgroups) returned() []types.UID {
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

// follow returns the manager for the driver that the runtime has by now. It may have another one when it was started anew.
func (p *podCgroups) follow(driver string) CgroupManager {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.driver != driver {
		p.driver, p.manager = driver, p.open(driver)
	}
	return p.manager
}

func openCgroups(driver string) CgroupManager { return podcgroup.New(driver) }

// currentCgroups asks the runtime for its driver and returns the manager for that. It is NotImplemented if the runtime does not tell: a group
// of the wrong driver would keep containers from starting, or leave them outside the limits of their pod.
func (h *Host) currentCgroups(ctx context.Context) (CgroupManager, error) {
	driver, err := h.cgroupDriver(ctx)
	if err != nil {
		return nil, err
	}
	return h.podCgroups.follow(driver), nil
}

// cgroups is currentCgroups, but content with what the runtime told last.
func (h *Host) cgroups(ctx context.Context) (CgroupManager, error) {
	h.podCgroups.mu.Lock()
	manager := h.podCgroups.manager
	h.podCgroups.mu.Unlock()
	if manager == nil {
		return h.currentCgroups(ctx)
	}
	return manager, nil
}

// EnsurePodCgroup makes the control group of a pod. It is removed with the pod's directory.
func (h *Host) EnsurePodCgroup(ctx context.Context, pod host.PodCgroup) (string, error) {
	if err := checkUID(pod.UID); err != nil {
		return "", err
	}
	switch pod.Class {
	case v1.PodQOSGuaranteed, v1.PodQOSBurstable, v1.PodQOSBestEffort:
	default:
		return "", fmt.Errorf("%q is no quality of service class: %w", pod.Class, errdefs.ErrInvalidArgument)
	}
	manager, err := h.currentCgroups(ctx)
	if err != nil {
		return "", err
	}
	defer h.lockPod(pod.UID)()
	// The directory is what reminds of the group.
	if err := ensureDir(h.root, podDir(pod.UID), privateDirMode); err != nil {
		return "", err
	}
	return manager.Ensure(pod)
}

// SetCgroupTiers sets the weights of the classes.
func (h *Host) SetCgroupTiers(ctx context.Context, burstableShares int64) error {
	manager, err := h.cgroups(ctx)
	if err != nil {
		return err
	}
	return manager.SetTiers(h.cpus(), burstableShares)
}

// isKnown says whether the host has a directory or a control group of a pod. A group without a directory is one that the runtime has made
// again, for a sandbox that it was still starting when the pod was removed.
func (h *Host) isKnown(ctx context.Context, uid types.UID) bool {
	if h.hasDir(uid) {
		return true
	}
	manager, err := h.cgroups(ctx)
	return err == nil && manager.Exists(uid)
}

func (h *Host) hasDir(uid types.UID) bool {
	_, err := h.root.Lstat(podDir(uid))
	return !errors.Is(err, fs.ErrNotExist)
}

// removeCgroup removes the control group of a pod. Its lock is held.
func (h *Host) removeCgroup(ctx context.Context, uid types.UID) error {
	manager, err := h.cgroups(ctx)
	switch {
	case errdefs.IsNotImplemented(err):
		return nil
	case err != nil:
		return err
	}
	return manager.Remove(uid)
}
