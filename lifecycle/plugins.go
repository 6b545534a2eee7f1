// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/plugins"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// Plugins connects the engine to the plugins on the host.
type Plugins struct {
	// Supported reports whether the host runs plugins. It must not block.
	Supported func() bool
	// PodsChanged, if set, reports that the result of UnfinishedPods may have changed. It must not block.
	PodsChanged func()
	// Devices are called in order.
	Devices []plugins.DeviceManager
	// Volumes provides CSI volumes. It may be nil.
	Volumes plugins.VolumeManager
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

// failOnPluginError fails the pod if its sync ended with a fatal plugin error, and reports whether it did.
func (e *Engine) failOnPluginError(pod *v1.Pod, err error) bool {
	var failure *plugins.PodError
	if !errors.As(err, &failure) || !failure.Fatal {
		return false
	}
	e.killPod(pod, &status.Failure{Reason: failure.Reason, Message: failure.Message}, removedGrace)
	return true
}

// releaseBeforeTerminal frees a stopped pod's devices. It must precede the terminal phase, on which the control plane gives them to
// another pod.
func (e *Engine) releaseBeforeTerminal(ctx context.Context, pod *v1.Pod) error {
	err := e.opts.Plugins.releaseDevices(ctx, pod.UID)
	if err != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		e.warn(pod, "FailedReleaseDevices", "Pod termination is blocked until its devices are released: "+err.Error())
	}
	return err
}

// collectVolumesTimeout keeps a hanging CSI driver from stalling garbage collection. The call continues on the host.
const collectVolumesTimeout = 15 * time.Second

// collectedDirs extends the garbage collection of pod directories to what plugins hold for pods that no longer exist.
type collectedDirs struct{ *Engine }

// ListPods implements gc.Dirs.
func (d collectedDirs) ListPods(ctx context.Context) ([]types.UID, error) {
	uids, err := d.opts.Host.ListPods(ctx)
	for _, devices := range d.opts.Plugins.Devices {
		uids = slices.Concat(uids, devices.Pods())
	}
	if volumes := d.opts.Plugins.Volumes; volumes != nil {
		uids = slices.Concat(uids, volumes.Pods())
	}
	return uids, err
}

// RemovePod implements gc.Dirs.
func (d collectedDirs) RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error {
	if err := d.opts.Plugins.releaseDevices(ctx, uid); err != nil {
		return err
	}
	if volumes := d.opts.Plugins.Volumes; volumes != nil {
		timed, cancel := context.WithTimeout(ctx, collectVolumesTimeout)
		defer cancel()
		if err := volumes.Release(timed, uid); err != nil {
			return err
		}
	}
	return d.opts.Host.RemovePod(ctx, uid, removeLogs)
}
