// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/sync/semaphore"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
)

const (
	// fileSetsBytes bounds the file sets of all pods that are being built or sent.
	fileSetsBytes = 32 << 20
	// maxPodBytes bounds all file sets of one pod, most of which occupy the host's memory.
	maxPodBytes = 32 << 20
	// fileBytes is what a file counts besides its path and content.
	fileBytes = 200
	// maxVolumeBytes admits each file set that the host accepts: a message of 16 MiB with host.MaxFileSetFiles files.
	maxVolumeBytes = 20 << 20
	// smallVolumeBytes is the size up to which the file sets of a pod are written in parallel.
	smallVolumeBytes = 32 << 10
)

var (
	errNotSmall       = errors.New("the volume is not small")
	errVolumeTooLarge = fmt.Errorf("the volume's files exceed %d MiB: project fewer items, or use an image volume", host.MaxFileSetBytes>>20)
	errPodTooLarge    = fmt.Errorf("the files of the pod's configMap, secret, downwardAPI and projected volumes exceed %d MiB: "+
		"remove volumes or items, or use an image volume", maxPodBytes>>20)
)

// podUsage holds the sizes of one pod's file sets. A volume that cannot be updated keeps its files, and thus its size.
type podUsage struct {
	// turn is held for a file set that is not small, so that a pod has at most one share of the budget.
	turn *semaphore.Weighted

	mu      sync.Mutex
	total   int
	volumes map[string]int
}

// limit returns the limit for the next version of a volume.
func (u *podUsage) limit(volume string) budget.Limit {
	u.mu.Lock()
	defer u.mu.Unlock()
	if room := maxPodBytes - u.total + u.volumes[volume]; room < maxVolumeBytes {
		return budget.Limit{Bytes: room, Err: errPodTooLarge}
	}
	return budget.Limit{Bytes: maxVolumeBytes, Err: errVolumeTooLarge}
}

// set records a volume's size, unless a concurrent volume has taken the room since limit was called.
func (u *podUsage) set(volume string, size int) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	total := u.total - u.volumes[volume] + size
	if total > maxPodBytes {
		return errPodTooLarge
	}
	u.total, u.volumes[volume] = total, size
	return nil
}

// usageOf returns a pod's usage, which lasts until Cleanup.
func (m *Manager) usageOf(uid types.UID) *podUsage {
	usage, ok := m.usages.Get(uid)
	if !ok {
		usage = &podUsage{turn: semaphore.NewWeighted(1), volumes: map[string]int{}}
		m.usages.Set(uid, usage)
	}
	return usage
}

// buildWithinLimits builds a volume's file set. After a success, the caller calls release when it has dropped the set.
func (s *setUp) buildWithinLimits(ctx context.Context, v *v1.Volume) (set host.FileSet, release func(), err error) {
	build := func(meter *budget.Meter) (err error) {
		if set, err = s.fileSet(ctx, meter, v); err != nil {
			return err
		}
		return s.usage.set(v.Name, meter.Used())
	}
	// This attempt also waits for the objects and tokens of a large volume, while it holds no share.
	err = build(budget.Limit{Bytes: smallVolumeBytes, Err: errNotSmall}.Meter())
	if !errors.Is(err, errNotSmall) {
		return set, func() {}, err
	}
	if err := s.usage.turn.Acquire(ctx, 1); err != nil {
		return set, nil, err
	}
	var releaseShare func()
	if s.refreshing {
		releaseShare, err = s.fileSets.TryBuild(s.usage.limit(v.Name), build)
	} else {
		releaseShare, err = s.fileSets.Build(ctx, s.usage.limit(v.Name), build)
	}
	if err != nil {
		s.usage.turn.Release(1)
		return set, nil, err
	}
	return set, func() {
		releaseShare()
		s.usage.turn.Release(1)
	}, nil
}
