// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/lifecycle/gc"
)

// Plugins connects the engine to the plugins on the host.
type Plugins struct {
	// Supported reports whether the host runs plugins. It must not block.
	Supported func() bool
	// PodsChanged, if set, reports that the result of UnfinishedPods may have changed. It must not block.
	PodsChanged func()
	// Devices are called in order.
	Devices []pluginapi.DeviceManager
	// Volumes provides CSI volumes. It may be nil.
	Volumes pluginapi.VolumeManager
}

func (p *Plugins) supported() bool { return p.Supported != nil && p.Supported() }

func (p *Plugins) podsChanged() {
	if p.PodsChanged != nil {
		p.PodsChanged()
	}
}

func (p *Plugins) deviceHealth(pod *v1.Pod, c *v1.Container) (all []v1.ResourceStatus, ok bool) {
	for _, devices := range p.Devices {
		statuses, ok := devices.Health(pod, c)
		if !ok {
			return nil, false
		}
		all = append(all, statuses...)
	}
	return all, true
}

func (p *Plugins) releaseDevices(ctx context.Context, uid types.UID) error {
	var errs []error
	for _, devices := range p.Devices {
		errs = append(errs, devices.Release(ctx, uid))
	}
	return errors.Join(errs...)
}

// collectVolumesTimeout keeps a hanging CSI driver from stalling garbage collection. The call continues on the host.
const collectVolumesTimeout = 15 * time.Second

// collectedDirs extends the garbage collection of pod directories to what plugins hold for pods that no longer exist.
type collectedDirs struct {
	host    gc.Dirs
	plugins Plugins
}

// ListPods implements gc.Dirs.
func (d collectedDirs) ListPods(ctx context.Context) ([]types.UID, error) {
	uids, err := d.host.ListPods(ctx)
	for _, devices := range d.plugins.Devices {
		uids = slices.Concat(uids, devices.Pods())
	}
	if volumes := d.plugins.Volumes; volumes != nil {
		uids = slices.Concat(uids, volumes.Pods())
	}
	return uids, err
}

// RemovePod implements gc.Dirs.
func (d collectedDirs) RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error {
	if err := d.plugins.releaseDevices(ctx, uid); err != nil {
		return err
	}
	if volumes := d.plugins.Volumes; volumes != nil {
		timed, cancel := context.WithTimeout(ctx, collectVolumesTimeout)
		defer cancel()
		if err := volumes.Release(timed, uid); err != nil {
			return err
		}
	}
	return d.host.RemovePod(ctx, uid, removeLogs)
}
