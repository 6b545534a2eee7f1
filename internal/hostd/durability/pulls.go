// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	leasesapi "github.com/containerd/containerd/api/services/leases/v1"
	"github.com/containerd/errdefs"
	"github.com/google/uuid"
	"google.golang.org/grpc/metadata"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

const (
	// leaseHeader makes containerd use the named lease for a call, instead of creating one.
	leaseHeader = "containerd-lease"
	leasePrefix = "tombolo-pull-"
	// abandonedGrace is how long a lease outlasts a call that containerd may still be running, such as one of the connection holder.
	abandonedGrace = time.Minute
)

// openPull is a pull of the current boot whose lease may exist.
type openPull struct {
	// ofSandbox marks a RunPodSandbox call.
	ofSandbox bool
	// abandoned is when the pull lost its caller, or zero while the caller waits.
	abandoned time.Time
}

// pullTracker runs pulls under leases, and knows which images are on the disk.
type pullTracker struct {
	opts       *Options
	containerd containerd
	syncDisk   func(context.Context) error

	mu   sync.Mutex
	open map[string]openPull // by lease ID
	// durable has the digests of the images that are on the disk. Without an open pull, all images are.
	durable sets.Set[string]
}

// run calls pull under a lease, and returns when the images that it added are on the disk. Errors are gRPC statuses.
func (t *pullTracker) run(ctx context.Context, image string, pull func(context.Context) error) error {
	id, err := t.begin(ctx, image)
	if err != nil {
		return grpcutil.ToStatus(err)
	}
	pullErr := pull(metadata.AppendToOutgoingContext(ctx, leaseHeader, id))
	err = t.finish(ctx, id) // fails at once for a canceled pull, which containerd may still complete
	if err != nil {
		t.abandon(id, image)
	}
	if pullErr != nil {
		return pullErr
	}
	return grpcutil.ToStatus(err)
}

// begin creates a pull's lease, and returns its ID.
func (t *pullTracker) begin(ctx context.Context, image string) (string, error) {
	images, err := t.containerd.listImages(ctx)
	if err != nil {
		return "", err
	}
	record := pullRecord{
		rootDir:  t.opts.RootDir,
		bootID:   t.opts.BootID,
		image:    image,
		previous: findImage(images, image).GetTarget().GetDigest(),
		present:  digestsOf(images),
	}
	id := leasePrefix + uuid.NewString()
	t.add(id, record)
	if _, err := t.containerd.leases.Create(ctx, &leasesapi.CreateRequest{ID: id, Labels: record.labels()}); err != nil {
		t.abandon(id, image) // the lease may exist regardless
		return "", fmt.Errorf("creating a containerd lease for the pull: %w", err)
	}
	return id, nil
}

func (t *pullTracker) add(id string, record pullRecord) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.open) == 0 {
		t.durable = record.present
	} else { // the pull may add a removed image again
		t.durable = t.durable.Intersection(record.present)
	}
	t.open[id] = openPull{ofSandbox: record.image == ""}
}

// abandon leaves a pull to finishAbandoned.
func (t *pullTracker) abandon(id, image string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open[id] = openPull{ofSandbox: image == "", abandoned: t.opts.Clock.Now()}
}

// finish syncs the new images, and then deletes a pull's lease.
func (t *pullTracker) finish(ctx context.Context, id string) error {
	if err := t.syncNewImages(ctx); err != nil {
		return err
	}
	if _, err := t.containerd.leases.Delete(ctx, &leasesapi.DeleteRequest{ID: id}); err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("deleting containerd lease %s: %w", id, err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.open, id)
	return nil
}

// finishAbandoned finishes the pulls that were abandoned at least minAge ago.
func (t *pullTracker) finishAbandoned(ctx context.Context, minAge time.Duration) error {
	t.mu.Lock()
	open := maps.Clone(t.open)
	t.mu.Unlock()
	for id, pull := range open {
		if pull.abandoned.IsZero() || t.opts.Clock.Since(pull.abandoned) < minAge {
			continue
		}
		if err := t.finish(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// finishAll finishes the open pulls of a process that exits. It skips a sandbox start that downloads nothing: the connection holder
// completes that start, which would fail without its lease.
func (t *pullTracker) finishAll(ctx context.Context) error {
	t.mu.Lock()
	open := maps.Clone(t.open)
	t.mu.Unlock()
	for id, pull := range open {
		if pull.ofSandbox {
			resources, err := t.containerd.listResources(ctx, id)
			if err != nil && !errdefs.IsNotFound(err) {
				return err
			}
			if !hasDownload(resources) {
				continue
			}
		}
		if err := t.finish(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// syncNewImages syncs the image filesystem if containerd has an image that is not known to be on the disk. The layers of a failed pull
// need no sync: without a lease and an image, containerd removes them when it starts.
func (t *pullTracker) syncNewImages(ctx context.Context) error {
	images, err := t.containerd.listImages(ctx)
	if err != nil {
		return err
	}
	digests := digestsOf(images)
	t.mu.Lock()
	allDurable := t.durable.IsSuperset(digests)
	t.mu.Unlock()
	if allDurable {
		return nil
	}
	if err := t.syncDisk(ctx); err != nil {
		return fmt.Errorf("syncing the image filesystem: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.durable = t.durable.Union(digests)
	return nil
}

// needsSync reports whether a container may depend on an image that an open pull has added: its own, that of an image volume, or that
// of its sandbox.
func (t *pullTracker) needsSync(config *runtimeapi.ContainerConfig) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.open) == 0 {
		return false
	}
	for _, pull := range t.open {
		if pull.ofSandbox {
			return true
		}
	}
	hasImageVolume := slices.ContainsFunc(config.GetMounts(), func(m *runtimeapi.Mount) bool { return m.GetImage() != nil })
	return hasImageVolume || !t.durable.Has(config.GetImage().GetImage())
}
