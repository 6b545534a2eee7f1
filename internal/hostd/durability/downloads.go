// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"context"
	"fmt"
	"strconv"
	"uuid"

	leasesapi "github.com/containerd/containerd/api/services/leases/v1"
	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	downloadPrefix = "tombolo-download-"
	// maxIdleHours is how long a download outlasts the last attempt to pull its image.
	maxIdleHours = 24
)

// blob is a resource of a lease: a complete blob, or the ingest of a partial one.
type blob struct{ kind, id string }

// download is a lease with the blobs that the failed pulls of one image have fetched.
type download struct {
	lease string
	// image is the normalized name, or "" for the sandbox image.
	image     string
	idleHours int
	blobs     sets.Set[blob]
}

// Downloads keeps the blobs of failed pulls, from which containerd resumes. All of its state is in containerd's leases. Concurrent calls
// can at worst leave two leases for one image, which the next pull merges.
type Downloads struct {
	containerd containerd
	rootDir    string
}

// NewDownloads returns the downloads of the host with the given root directory.
func NewDownloads(conn grpc.ClientConnInterface, rootDir string) Downloads {
	return Downloads{containerd: newContainerd(conn, nil), rootDir: rootDir}
}

// DiscardAll frees the disk space of all downloads, except for the blobs that a running pull uses.
func (d Downloads) DiscardAll(ctx context.Context) error {
	err := d.discard(ctx, func(download) bool { return true })
	if errdefs.IsNotImplemented(err) {
		return nil
	}
	return err
}

// discardSharing discards every download that has one of blobs. Images share layers, so a damaged one can be in several downloads.
func (d Downloads) discardSharing(ctx context.Context, blobs sets.Set[blob]) error {
	return d.discard(ctx, func(kept download) bool { return kept.blobs.Intersection(blobs).Len() > 0 })
}

func (d Downloads) discard(ctx context.Context, selected func(download) bool) error {
	all, err := d.list(ctx)
	if err != nil {
		return err
	}
	for _, kept := range all {
		if !selected(kept) {
			continue
		}
		if err := d.containerd.deleteLeaseAndCollect(ctx, kept.lease); err != nil {
			return err
		}
	}
	return nil
}

// keep adds the blobs of a pull that has ended to its image's download, and resets the idle time. If the image has arrived, it deletes
// the download instead. present has the digests of containerd's images.
func (d Downloads) keep(ctx context.Context, fetched download, present sets.Set[string]) error {
	all, err := d.list(ctx)
	if err != nil {
		return err
	}
	merged := fetched
	var replaced []download
	for _, kept := range all {
		if kept.image == fetched.image {
			merged.blobs = merged.blobs.Union(kept.blobs)
			replaced = append(replaced, kept)
		}
	}
	if merged.blobs.Len() == 0 || merged.arrived(present) {
		return d.delete(ctx, replaced...)
	}
	if len(replaced) == 1 && replaced[0].idleHours == 0 && replaced[0].blobs.Equal(merged.blobs) {
		return nil // spares the disk during an outage
	}
	return d.replace(ctx, merged, replaced...)
}

// expire deletes the downloads that have been idle for too long, or whose image has arrived in another way, such as under another name.
// If hourPassed is set, it adds that hour to the idle time of the others.
func (d Downloads) expire(ctx context.Context, hourPassed bool) error {
	all, err := d.list(ctx)
	if err != nil || len(all) == 0 {
		return err
	}
	images, err := d.containerd.listImages(ctx)
	if err != nil {
		return err
	}
	present := digestsOf(images)
	for _, kept := range all {
		switch {
		case kept.arrived(present), hourPassed && kept.idleHours >= maxIdleHours: // the first hour was only a part of one
			err = d.delete(ctx, kept)
		case hourPassed:
			older := kept
			older.idleHours++
			err = d.replace(ctx, older, kept)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// arrived reports whether the download has the manifest of an image that is present.
func (d download) arrived(present sets.Set[string]) bool {
	for b := range d.blobs {
		if present.Has(b.id) {
			return true
		}
	}
	return false
}

func (d Downloads) list(ctx context.Context) ([]download, error) {
	leases, err := d.containerd.listLeases(ctx)
	if err != nil {
		return nil, err
	}
	var all []download
	for _, lease := range leases {
		record, ok := parseRecord(lease.GetLabels())
		if !ok || record.rootDir != d.rootDir || !isDownload(lease) {
			continue
		}
		blobs, err := d.containerd.listBlobs(ctx, lease.GetID())
		if err != nil {
			return nil, err
		}
		idleHours, _ := strconv.Atoi(lease.GetLabels()[labelIdleHours]) // an invalid value starts the day again
		all = append(all, download{lease: lease.GetID(), image: record.image, idleHours: idleHours, blobs: blobs})
	}
	return all, nil
}

func isDownload(lease *leasesapi.Lease) bool { return lease.GetLabels()[labelIdleHours] != "" }

// replace stores next in a new lease, because containerd cannot change a lease's labels. The blobs have a lease at every moment.
func (d Downloads) replace(ctx context.Context, next download, replaced ...download) error {
	id := downloadPrefix + uuid.New().String()
	if _, err := d.containerd.leases.Create(ctx, &leasesapi.CreateRequest{ID: id, Labels: next.labels(d.rootDir)}); err != nil {
		return fmt.Errorf("creating a containerd lease for the download: %w", err)
	}
	for b := range next.blobs {
		request := &leasesapi.AddResourceRequest{ID: id, Resource: &leasesapi.Resource{Type: b.kind, ID: b.id}}
		if _, err := d.containerd.leases.AddResource(ctx, request); err != nil {
			return fmt.Errorf("adding %s to containerd lease %s: %w", b.id, id, err)
		}
	}
	return d.delete(ctx, replaced...)
}

func (d Downloads) delete(ctx context.Context, downloads ...download) error {
	for _, kept := range downloads {
		if err := d.containerd.deleteLease(ctx, kept.lease); err != nil {
			return err
		}
	}
	return nil
}

// labels returns those of a pull that has added no image, which is the lease's stored format.
func (d download) labels(rootDir string) map[string]string {
	record := pullRecord{rootDir: rootDir, image: d.image, present: sets.New[string]()}
	for b := range d.blobs {
		if b.kind == resourceContent {
			record.present.Insert(b.id)
		}
	}
	labels := record.labels()
	labels[labelIdleHours] = strconv.Itoa(d.idleHours)
	labels[labelFlat] = "true"
	return labels
}
