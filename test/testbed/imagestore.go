// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/tombolo-dev/tombolo/test/images"
)

// imageStore gives the hosts of a cluster the test images. An import costs seconds of CPU time, so only the first host imports them, and
// the others get a clone of its containerd's root directory.
type imageStore struct {
	mu sync.Mutex
}

// provide starts the containerd of a new host, and returns when CRI lists the test images.
func (s *imageStore) provide(ctx context.Context, h *Host) error {
	if err := s.createRoot(ctx, h); err != nil {
		return fmt.Errorf("providing the images: %w", err)
	}
	if err := h.StartContainerd(ctx); err != nil {
		return err
	}
	if h.cluster.opts.Images == images.MinimalSet {
		return h.awaitImages(ctx, images.Pause, images.Busybox)
	}
	return h.awaitImages(ctx, images.Pause, images.Busybox, images.Agnhost)
}

// createRoot creates the root directory of the host's containerd, with the images. containerd is stopped afterwards.
func (s *imageStore) createRoot(ctx context.Context, h *Host) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	template, root := filepath.Join(h.cluster.StateDir(), "image-store"), filepath.Join(h.Dir(), "containerd", "root")
	if exists(template) {
		return cloneRoot(ctx, template, root)
	}
	archive, err := h.cluster.ImageArchive(ctx)
	if err != nil {
		return err
	}
	if err := h.StartContainerd(ctx); err != nil {
		return err
	}
	if err := h.ImportImages(ctx, archive); err != nil {
		return err
	}
	if err := h.StopContainerd(ctx); err != nil {
		return err
	}
	// The rename keeps a canceled clone from becoming the template.
	partial := template + ".part"
	if err := cloneRoot(ctx, root, partial); err != nil {
		return err
	}
	return os.Rename(partial, template)
}

// cloneRoot replaces the directory to with a clone of a stopped containerd's root directory. Blobs and layers never change, so the clone
// has hard links to them, and its own copy of each database.
func cloneRoot(ctx context.Context, from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o711); err != nil { // the mode is that of writeContainerdConfig
		return err
	}
	if _, err := output(exec.CommandContext(ctx, "cp", "--archive", "--link", from, to)); err != nil {
		return err
	}
	databases, err := filepath.Glob(filepath.Join(to, "*", "*.db"))
	if err != nil {
		return err
	}
	for _, name := range databases {
		if err := breakLink(name); err != nil {
			return err
		}
	}
	return os.RemoveAll(filepath.Join(to, "io.containerd.grpc.v1.introspection")) // each containerd has its own UUID
}

// breakLink replaces a hard link with a copy.
func breakLink(name string) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if err := os.Remove(name); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o644)
}
