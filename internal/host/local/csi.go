// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// PodVolumes returns what the calls to CSI drivers need from the pod directories.
func (h *Host) PodVolumes() pluginapi.PodVolumes { return podVolumes{h} }

type podVolumes struct{ host *Host }

func (p podVolumes) Lock(uid types.UID) (unlock func()) { return p.host.dirs.Lock(uid) }

func (p podVolumes) SetGroup(ctx context.Context, uid types.UID, name string, group int64, onRootMismatch bool) error {
	return p.host.volumes.SetCSIGroup(ctx, uid, name, group, onRootMismatch)
}

func (p podVolumes) Vacate(ctx context.Context, uid types.UID) error {
	if err := requireStopped(ctx, p.host.opts.Runtime, uid); err != nil {
		return err
	}
	p.host.volumes.CancelPod(ctx, uid)
	defer p.Lock(uid)()
	return p.host.dirs.UnmountSubPaths(uid)
}
