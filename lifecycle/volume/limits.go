// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
)

const (
	// fileSetsBytes bounds the file sets of all pods that are being built or sent.
	fileSetsBytes = 2 * host.MaxFileSetBytes
	// maxPodBytes bounds all file sets of one pod, most of which occupy the host's memory.
	maxPodBytes = 32 << 20
	// fileBytes is what a file counts besides its path and content.
	fileBytes = 512
)

var (
	errVolumeTooLarge = fmt.Errorf("the volume's files exceed %d MiB: project fewer items, or use an image volume", host.MaxFileSetBytes>>20)
	errPodTooLarge    = fmt.Errorf("the files of the pod's configMap, secret, downwardAPI and projected volumes exceed %d MiB: "+
		"remove volumes or items, or use an image volume", maxPodBytes>>20)
)

// podUsage holds the sizes of one pod's file sets. A volume that cannot be updated keeps its files, and thus its size.
type podUsage struct {
	mu      sync.Mutex
	total   int
	volumes map[string]int
}

// limit returns the limit for the next version of a volume.
func (u *podUsage) limit(volume string) budget.Limit {
	u.mu.Lock()
	defer u.mu.Unlock()
	if room := maxPodBytes - u.total + u.volumes[volume]; room < host.MaxFileSetBytes {
		return budget.Limit{Bytes: room, Err: errPodTooLarge}
	}
	return budget.Limit{Bytes: host.MaxFileSetBytes, Err: errVolumeTooLarge}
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
		usage = &podUsage{volumes: map[string]int{}}
		m.usages.Set(uid, usage)
	}
	return usage
}
