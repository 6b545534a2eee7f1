// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
)

// registryError is like an image.Error.
type registryError struct{ reason, message string }

func (e registryError) Error() string         { return e.message }
func (e registryError) WaitingReason() string { return e.reason }

func (r *rig) wantMessage(want, unwanted string) {
	r.Helper()
	if got := prepull.Condition(read(r, &r.pod)).Message; !strings.Contains(got, want) || strings.Contains(got, unwanted) {
		r.Errorf("the condition's message is %q, want %q without %q", got, want, unwanted)
	}
}

func TestFailedPullSuggestsTheUndoInsteadOfTheDeletion(t *testing.T) {
	inRig(t, func(r *rig) {
		r.set(func() { r.pullErr = registryError{image.ReasonErrImagePull, "shop:typo:\x1b not found"} })
		r.release(templateWith("shop:typo"))
		r.wantAfter(downloadTime+moment, false)
		r.wantMessage("The last pull failed: shop:typo:  not found", "--now")
		r.wantMessage("kubectl rollout undo --namespace app daemonset/shop", "--to-revision")

		r.set(func() { r.pullErr = registryError{image.ReasonImagePullBackOff, "Back-off"} })
		r.wantAfter(time.Hour, false)
		r.wantMessage("not found", "Back-off")

		r.set(func() { r.pullErr = nil })
		r.setTemplate(templateWith(newImage))
		r.wantAfter(readPeriod+moment, false)
		r.wantMessage(newImage, "undo")
	})
}

func TestUndoOfADeploymentNamesTheRunningRevision(t *testing.T) {
	inRig(t, func(r *rig) {
		set := &appsv1.ReplicaSet{ObjectMeta: objectMeta("till-abc"), Spec: appsv1.ReplicaSetSpec{Template: templateWith(oldImage)}}
		set.Annotations = map[string]string{"deployment.kubernetes.io/revision": "7"}
		set.OwnerReferences = ownedBy(kindDeployment, "till")
		must(t, r.api.Tracker().Add(set))
		must(t, r.api.Tracker().Add(&appsv1.Deployment{ObjectMeta: objectMeta("till"), Spec: appsv1.DeploymentSpec{
			Template: templateWith("shop:typo"),
			Strategy: appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType},
		}}))
		r.editPod(func(pod *v1.Pod) {
			pod.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: "abc"}
			pod.OwnerReferences = ownedBy(kindReplicaSet, set.Name)
		})
		r.set(func() { r.pullErr = registryError{image.ReasonErrImagePull, "not found"} })
		r.release(templateWith(oldImage))
		r.wantAfter(downloadTime+moment, false)
		r.wantMessage("kubectl rollout undo --namespace app deployment/till --to-revision=7", "--now")
	})
}
