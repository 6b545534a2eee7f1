// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package durability

import (
	"testing"

	containersapi "github.com/containerd/containerd/api/services/containers/v1"
	imagesapi "github.com/containerd/containerd/api/services/images/v1"
	"github.com/containerd/containerd/api/types"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

var ownLabels = cri.Identity{Cluster: "cluster", Node: "node"}.Labels()

var testSandboxLabels = map[string]string{"tombolo.dev/test-sandbox": "/root-dir"}

// records returns the image records of one manifest.
func records(manifest string, names ...string) []*imagesapi.Image {
	var images []*imagesapi.Image
	for _, name := range names {
		images = append(images, &imagesapi.Image{Name: name, Target: &types.Descriptor{Digest: manifest}})
	}
	return images
}

func TestRollbackRemovesOnlyWhatThePullAdded(t *testing.T) {
	const tag, oldID, newID = "app:1", "sha256:old", "sha256:new"
	pulled := records("pulled", tag, newID)
	ownSandbox := []*containersapi.Container{{ID: "sandbox", Image: tag, Labels: ownLabels}}
	testSandbox := []*containersapi.Container{{ID: "sandbox", Image: tag, Labels: testSandboxLabels}}
	for name, c := range map[string]struct {
		before, after []*imagesapi.Image
		sandboxes     []*containersapi.Container
		containers    []*runtimeapi.Container
		want          rollbackPlan
	}{
		"a new image is removed":               {after: pulled, want: rollbackPlan{removeImages: []string{tag, newID}}},
		"an image that was present stays":      {before: pulled, after: pulled},
		"a new tag of a present image stays":   {before: records("pulled", newID), after: pulled},
		"a new manifest of a present ID stays": {before: records("other", tag, newID), after: pulled},
		"an image of another client stays":     {after: records("other", "other:1", oldID)},
		"an image with a container stays":      {after: pulled, containers: []*runtimeapi.Container{{ImageRef: newID}}},
		"a moved tag returns to its image": {
			before: records("other", tag, oldID),
			after:  append(records("other", oldID), pulled...),
			want:   rollbackPlan{restore: records("other", tag)[0], removeImages: []string{newID}},
		},
		"a sandbox without containers loses its snapshot": {
			after:     pulled,
			sandboxes: ownSandbox,
			want:      rollbackPlan{removeSnapshots: ownSandbox, removeImages: []string{tag, newID}},
		},
		"the test sandbox loses its snapshot": {
			after:     pulled,
			sandboxes: testSandbox,
			want:      rollbackPlan{removeSnapshots: testSandbox, removeImages: []string{tag, newID}},
		},
		"a sandbox with a container keeps its image": {
			after:      pulled,
			sandboxes:  ownSandbox,
			containers: []*runtimeapi.Container{{PodSandboxId: "sandbox"}},
		},
		"a sandbox of another client keeps its image": {after: pulled, sandboxes: []*containersapi.Container{{ID: "sandbox", Image: tag}}},
		"a sandbox of the substitute does not keep its replacement": {
			before:     records("other", tag, oldID),
			after:      append(records("other", oldID), pulled...),
			sandboxes:  ownSandbox,
			containers: []*runtimeapi.Container{{PodSandboxId: "sandbox"}},
			want:       rollbackPlan{restore: records("other", tag)[0], removeImages: []string{newID}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := planRollback(interruptedPull{
				record:     pullRecord{image: tag, previous: findImage(c.before, tag).GetTarget().GetDigest(), present: digestsOf(c.before)},
				leased:     sets.New("pulled"),
				images:     c.after,
				sandboxes:  c.sandboxes,
				containers: c.containers,
			})
			if diff := cmp.Diff(c.want, got, cmp.AllowUnexported(rollbackPlan{}), protocmp.Transform()); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestRollbackSparesAnImageThatTheOwnerHasPinned(t *testing.T) {
	const tag, otherTag, id, byDigest = "example.com/app:1", "example.com/own:1", "sha256:new", "example.com/app@pulled"
	for name, c := range map[string]struct {
		pulled      string
		pinned      []string
		downloading bool
		wantSpared  bool
	}{
		"the pulled tag is pinned":                       {pulled: tag, pinned: []string{tag}, wantSpared: true},
		"another tag is pinned":                          {pulled: tag, pinned: []string{otherTag}, wantSpared: true},
		"every name is pinned after a partial pull":      {pulled: tag, pinned: []string{tag, id, byDigest}, downloading: true, wantSpared: true},
		"a sandbox image is pinned after a partial pull": {pinned: []string{tag}, downloading: true, wantSpared: true},
		"containerd has pinned what it pulled":           {pulled: tag, pinned: []string{tag, id, byDigest}},
		"containerd has pinned a sandbox's image":        {pinned: []string{tag}},
		"nothing is pinned":                              {pulled: tag, downloading: true},
	} {
		t.Run(name, func(t *testing.T) {
			images := records("pulled", tag, otherTag, id, byDigest)
			for _, name := range c.pinned {
				findImage(images, name).Labels = map[string]string{"io.cri-containerd.pinned": "pinned"}
			}
			plan := planRollback(interruptedPull{
				record: pullRecord{image: c.pulled}, leased: sets.New("pulled"), downloading: c.downloading, images: images,
			})
			if spared := len(plan.removeImages) == 0; spared != c.wantSpared {
				t.Errorf("the rollback removes %v, want the image spared: %t", plan.removeImages, c.wantSpared)
			}
		})
	}
}
