// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"slices"

	containersapi "github.com/containerd/containerd/api/services/containers/v1"
	imagesapi "github.com/containerd/containerd/api/services/images/v1"
	"github.com/distribution/reference"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/hostd/watchdog"
)

// interruptedPull is a pull of an earlier boot, with containerd's current state.
type interruptedPull struct {
	record pullRecord
	// leased has the IDs of the lease's resources, which include the digest of the pulled manifest.
	leased sets.Set[string]
	// downloading is set if the pull was interrupted during a download, and so has created no image.
	downloading bool
	images      []*imagesapi.Image
	sandboxes   []*containersapi.Container
	containers  []*runtimeapi.Container
}

// rollbackPlan lists the changes that undo a pull.
type rollbackPlan struct {
	// removeSnapshots has the sandboxes whose snapshots would keep the layers of a removed image.
	removeSnapshots []*containersapi.Container
	// restore is the pulled tag with its previous target, or nil.
	restore *imagesapi.Image
	// removeImages has the names of image records.
	removeImages []string
}

func planRollback(p interruptedPull) rollbackPlan {
	var plan rollbackPlan
	added := p.leased.Difference(p.manifestsToKeep())
	for _, image := range p.images {
		if !added.Has(image.GetTarget().GetDigest()) {
			continue
		}
		if previous := p.previousImage(); previous != nil && image.GetName() == p.record.image {
			plan.restore = &imagesapi.Image{Name: image.GetName(), Labels: image.GetLabels(), Target: previous.GetTarget()}
		} else {
			plan.removeImages = append(plan.removeImages, image.GetName())
		}
	}
	for _, sandbox := range p.sandboxes {
		manifest := findImage(p.images, sandbox.GetImage()).GetTarget().GetDigest()
		if added.Has(manifest) && !p.inUse(sandbox) {
			plan.removeSnapshots = append(plan.removeSnapshots, sandbox)
		}
	}
	return plan
}

// manifestsToKeep returns the manifest digests of the images that were present before the pull, that are in use, or that the owner has
// pinned. A container proves that its image and that of its sandbox were synced, for example by a concurrent pull.
func (p interruptedPull) manifestsToKeep() sets.Set[string] {
	names := p.record.present.Clone()
	for _, container := range p.containers {
		names.Insert(container.GetImageId(), container.GetImageRef())
	}
	for _, sandbox := range p.sandboxes {
		usesPreviousImage := sandbox.GetImage() == p.record.image && p.record.previous != ""
		if p.inUse(sandbox) && !usesPreviousImage {
			names.Insert(sandbox.GetImage())
		}
	}
	keep := p.record.present.Clone()
	for _, image := range p.images {
		if names.Has(image.GetName()) || p.pinnedByOwner(image) {
			keep.Insert(image.GetTarget().GetDigest())
		}
	}
	return keep
}

// pinnedByOwner reports whether an image has a pin that cannot come from the pull. containerd pins its sandbox image as it pulls it, and
// that image can be damaged like any other.
func (p interruptedPull) pinnedByOwner(image *imagesapi.Image) bool {
	if !isPinned(image) {
		return false
	}
	if p.downloading {
		return true
	}
	pulled, err := reference.ParseNormalizedNamed(p.record.image)
	if err != nil { // the pull of a sandbox has no name
		return false
	}
	// Unlike an import, a pull also names the image by its digest, and containerd pins every name.
	return !isPinned(findImage(p.images, pulled.Name()+"@"+image.GetTarget().GetDigest()))
}

func isPinned(image *imagesapi.Image) bool { return image.GetLabels()[labelPinned] == "pinned" }

// inUse reports whether a sandbox has a container or belongs to another CRI client.
func (p interruptedPull) inUse(sandbox *containersapi.Container) bool {
	hasContainer := slices.ContainsFunc(p.containers, func(c *runtimeapi.Container) bool { return c.GetPodSandboxId() == sandbox.GetID() })
	return hasContainer || !isOurs(sandbox.GetLabels())
}

// isOurs reports whether labels mark the sandbox of a Tombolo pod, or a test sandbox.
func isOurs(labels map[string]string) bool {
	return cri.IsLabelled(labels) || labels[watchdog.LabelTestSandbox] != ""
}

// previousImage returns a record of the image that had the pulled name before the pull, or nil.
func (p interruptedPull) previousImage() *imagesapi.Image {
	for _, image := range p.images {
		if image.GetTarget().GetDigest() == p.record.previous {
			return image
		}
	}
	return nil
}
