// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"context"
	"fmt"
	"slices"

	containersapi "github.com/containerd/containerd/api/services/containers/v1"
	contentapi "github.com/containerd/containerd/api/services/content/v1"
	imagesapi "github.com/containerd/containerd/api/services/images/v1"
	leasesapi "github.com/containerd/containerd/api/services/leases/v1"
	snapshotsapi "github.com/containerd/containerd/api/services/snapshots/v1"
	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
)

const (
	namespaceHeader = "containerd-namespace"
	// criNamespace is the containerd namespace of all CRI objects.
	criNamespace = "k8s.io"
	// sandboxFilter selects the containers that are CRI sandboxes.
	sandboxFilter = `labels."io.cri-containerd.kind"==sandbox`
	// labelPinned keeps an image from garbage collection if it has the value "pinned".
	labelPinned = "io.cri-containerd.pinned"
	// labelFlat makes a lease hold only its own resources, and not the unpacked layers to which an image's config refers.
	labelFlat = "containerd.io/gc.flat"

	// The types of a lease's resources for a complete blob, and for a partial one.
	resourceContent = "content"
	resourceIngest  = "ingests"
)

// containerd has the clients of CRI and of containerd's own API. Their errors have errdefs classes.
type containerd struct {
	cri        *cri.Client
	runtime    runtimeapi.RuntimeServiceClient
	containers containersapi.ContainersClient
	content    contentapi.ContentClient
	images     imagesapi.ImagesClient
	leases     leasesapi.LeasesClient
	snapshots  snapshotsapi.SnapshotsClient
}

func newContainerd(conn grpc.ClientConnInterface, client *cri.Client) containerd {
	native := nativeConn{conn}
	return containerd{
		cri:        client,
		runtime:    runtimeapi.NewRuntimeServiceClient(native),
		containers: containersapi.NewContainersClient(native),
		content:    contentapi.NewContentClient(native),
		images:     imagesapi.NewImagesClient(native),
		leases:     leasesapi.NewLeasesClient(native),
		snapshots:  snapshotsapi.NewSnapshotsClient(native),
	}
}

// nativeConn gives each call the namespace of CRI and a deadline, and classifies its error.
type nativeConn struct{ grpc.ClientConnInterface }

func (c nativeConn) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, cri.DefaultTimeout)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, namespaceHeader, criNamespace)
	err := c.ClientConnInterface.Invoke(ctx, method, args, reply, options...)
	return grpcutil.ToNative(ctx, err)
}

// listImages returns containerd's image records. A CRI image has one record for each tag and digest, and one that is named by its ID.
func (c containerd) listImages(ctx context.Context) ([]*imagesapi.Image, error) {
	response, err := c.images.List(ctx, &imagesapi.ListImagesRequest{})
	if err != nil {
		return nil, fmt.Errorf("listing containerd's images: %w", err)
	}
	return response.GetImages(), nil
}

// listSandboxes returns the sandboxes of all CRI clients, newest first. Unlike CRI's list, it names their images.
func (c containerd) listSandboxes(ctx context.Context) ([]*containersapi.Container, error) {
	response, err := c.containers.List(ctx, &containersapi.ListContainersRequest{Filters: []string{sandboxFilter}})
	if err != nil {
		return nil, fmt.Errorf("listing containerd's sandboxes: %w", err)
	}
	sandboxes := response.GetContainers()
	slices.SortFunc(sandboxes, func(a, b *containersapi.Container) int {
		return b.GetCreatedAt().AsTime().Compare(a.GetCreatedAt().AsTime())
	})
	return sandboxes, nil
}

func (c containerd) listLeases(ctx context.Context) ([]*leasesapi.Lease, error) {
	response, err := c.leases.List(ctx, &leasesapi.ListRequest{})
	if err != nil {
		return nil, fmt.Errorf("listing containerd's leases: %w", err)
	}
	return response.GetLeases(), nil
}

// deleteLease succeeds if the lease does not exist.
func (c containerd) deleteLease(ctx context.Context, id string) error {
	_, err := c.leases.Delete(ctx, &leasesapi.DeleteRequest{ID: id})
	return leaseDeletionError(id, err)
}

// deleteLeaseAndCollect also waits for containerd's garbage collector, so that the next pull cannot reuse what the lease held.
func (c containerd) deleteLeaseAndCollect(ctx context.Context, id string) error {
	_, err := c.leases.Delete(ctx, &leasesapi.DeleteRequest{ID: id, Sync: true})
	return leaseDeletionError(id, err)
}

func leaseDeletionError(id string, err error) error {
	if err == nil || errdefs.IsNotFound(err) {
		return nil
	}
	return fmt.Errorf("deleting containerd lease %s: %w", id, err)
}

// listResources returns what a pull has added to its lease.
func (c containerd) listResources(ctx context.Context, lease string) ([]*leasesapi.Resource, error) {
	response, err := c.leases.ListResources(ctx, &leasesapi.ListResourcesRequest{ID: lease})
	if err != nil {
		return nil, fmt.Errorf("listing the resources of containerd lease %s: %w", lease, err)
	}
	return response.GetResources(), nil
}

// listBlobs returns the blobs of a lease, or none if the lease does not exist.
func (c containerd) listBlobs(ctx context.Context, lease string) (sets.Set[blob], error) {
	resources, err := c.listResources(ctx, lease)
	if err != nil && !errdefs.IsNotFound(err) {
		return nil, err
	}
	blobs := sets.New[blob]()
	for _, resource := range resources {
		if kind := resource.GetType(); kind == resourceContent || kind == resourceIngest {
			blobs.Insert(blob{kind: kind, id: resource.GetID()})
		}
	}
	return blobs, nil
}

// hasDownload reports whether the resources of a lease include an incomplete download.
func hasDownload(resources []*leasesapi.Resource) bool {
	return slices.ContainsFunc(resources, func(r *leasesapi.Resource) bool { return r.GetType() == resourceIngest })
}
