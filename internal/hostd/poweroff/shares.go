// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poweroff

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

const (
	// flushTimeout is how long a server gets to store the unwritten data, after the containers were stopped.
	flushTimeout = time.Minute
	// abortTimeout is how long the requests to a server are aborted after that, once per abortPeriod.
	abortTimeout = 10 * time.Second
	abortPeriod  = 20 * time.Millisecond
)

// These expressions match mount points relative to PodsDir.
var (
	volumePoint  = regexp.MustCompile(`^[^/]+/volumes/kubernetes\.io~(nfs/[^/]+|csi/[^/]+/mount)$`)
	subPathPoint = regexp.MustCompile(`^[^/]+/volume-subpaths(/[^/]+){3}$`)
)

// releaseShares flushes and unmounts the pods' NFS shares in parallel, including those of CSI drivers.
func (h *Handler) releaseShares(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout+abortTimeout)
	defer cancel()
	// A share waits only for its own pod, because a container on a hung share cannot exit.
	exited := map[string]<-chan struct{}{}
	running := inState(h.ownContainers(ctx), runtimeapi.ContainerState_CONTAINER_RUNNING)
	for uid, containers := range byPod(running) {
		exited[uid] = background(func() { h.killContainers(ctx, containers) })
		defer func() { <-exited[uid] }()
	}
	dir, err := filepath.EvalSymlinks(h.opts.PodsDir)
	var mounts []*mountinfo.Info
	if err == nil {
		mounts, err = mountinfo.GetMounts(mountinfo.FSTypeFilter("nfs", "nfs4"))
	}
	if err != nil {
		h.opts.Logger.Warn("Failed to list NFS shares", "error", err)
	}
	var releasing sync.WaitGroup
	for _, mount := range mounts {
		switch rel := strings.TrimPrefix(mount.Mountpoint, dir+"/"); {
		case volumePoint.MatchString(rel):
			uid, _, _ := strings.Cut(rel, "/")
			releasing.Go(func() {
				h.flush(ctx, mount, exited[uid])
				h.unmount(mount)
			})
		case subPathPoint.MatchString(rel):
			releasing.Go(func() { h.unmount(mount) })
		}
	}
	select {
	case <-background(releasing.Wait):
	case <-ctx.Done():
		h.opts.Logger.Warn("Timed out unmounting NFS shares")
	}
}

// flush returns when a share has no unwritten data and the containers have exited, or when ctx is done. After flushTimeout, it aborts the
// share's requests: the kernel would retry them forever, and each later step of the shutdown would wait for its own timeout.
func (h *Handler) flush(ctx context.Context, mount *mountinfo.Info, exited <-chan struct{}) {
	flushed := background(func() {
		// MNT_FORCE leaves a busy share mounted, so it can be repeated for the requests that follow an aborted one.
		if busy, err := os.OpenFile(mount.Mountpoint, unix.O_PATH, 0); err == nil {
			defer busy.Close()
		}
		if exited != nil { // nil if the pod has no running container
			<-exited
		}
		// root_squash can deny this. The unmount then writes the data.
		if fd, err := unix.Open(mount.Mountpoint, unix.O_DIRECTORY|unix.O_CLOEXEC, 0); err == nil {
			_ = unix.Syncfs(fd)
			_ = unix.Close(fd)
		}
	})
	if !h.timesOut(ctx, flushed, flushTimeout) {
		return
	}
	h.opts.Logger.Warn("Timed out flushing an NFS share; discarding any unwritten data", "share", mount.Source, "path", mount.Mountpoint)
	for h.timesOut(ctx, flushed, abortPeriod) {
		_ = unix.Unmount(mount.Mountpoint, unix.MNT_FORCE|unix.UMOUNT_NOFOLLOW)
	}
}

// unmount detaches a mount. For the last mount of a share, it then waits until the client has ended its session with the server.
func (h *Handler) unmount(mount *mountinfo.Info) {
	if err := unix.Unmount(mount.Mountpoint, unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW); err != nil {
		h.opts.Logger.Warn("Failed to unmount an NFS share", "path", mount.Mountpoint, "error", err)
	}
}

// timesOut waits for done, and reports whether the timeout passed first. It returns false when ctx is done.
func (h *Handler) timesOut(ctx context.Context, done <-chan struct{}, timeout time.Duration) bool {
	select {
	case <-h.opts.Clock.After(timeout):
		return true
	case <-done:
	case <-ctx.Done():
	}
	return false
}

// background calls do in a goroutine, and returns a channel that is closed when do has returned.
func background(do func()) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	return done
}
