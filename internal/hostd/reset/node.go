// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reset

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/tombolo-dev/tombolo/internal/host/local"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
)

// stopGrace is the time between the stop signal and the kill for a container that still runs. A drain, or the host process that has lost
// its slot, has run the hooks before.
const stopGrace = 5 * time.Second

// RemoveNode removes the offline checkpoint, the pods and the pod network of a node that no longer exists, so that the host can become
// another node. Unlike Run, it keeps the root directory, touches only pods that have a directory in it, and ignores Force, KubeletDir
// and CacheDirs. The directory of a pod with a published CSI volume stays.
//
// RemoveNode is idempotent, and the caller retries. It returns FailedPrecondition while a host process holds the root directory.
func RemoveNode(ctx context.Context, o Options) (err error) {
	if !exists(filepath.Join(o.RootDir, rootdir.LockFile)) {
		return nil // no host process has run
	}
	r := &reset{Options: o, onlyRoot: true}
	machine, closeHost, err := r.openHost(ctx, true, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeHost()) }()
	if err := r.removeCheckpoint(); err != nil {
		return fmt.Errorf("erasing the offline checkpoint: %w", err)
	}
	if !isEmpty(filepath.Join(r.RootDir, local.PodsDir)) {
		pods, err := r.listPods(ctx)
		if err != nil {
			return fmt.Errorf("listing pods (start containerd or correct --containerd): %w", err)
		}
		var stops sync.WaitGroup
		for _, id := range pods.containers {
			stops.Go(func() { _ = r.Runtime.StopContainer(ctx, id, stopGrace) }) // removePods kills a container that did not stop
		}
		stops.Wait()
		if err := r.removePods(ctx, machine, pods); err != nil {
			return err
		}
	}
	if err := r.RemoveNetwork(ctx); err != nil {
		return fmt.Errorf("removing the pod network: %w", err)
	}
	return nil
}
