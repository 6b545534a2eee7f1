// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

func settingsWithLimit(limit string) *v1.ConfigMap {
	return &v1.ConfigMap{
		Namespace: leaseName.Namespace, Name: leaseName.Name, Annotations: map[string]string{annotationLimit: limit, annotationSoakTime: "0s"}}
}

func TestNodesCreateTheMissingLeaseAndFollowTheConfigMap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 3, 1)
		must(t, f.client.CoordinationV1().Leases(leaseName.Namespace).Delete(t.Context(), leaseName.Name, metav1.DeleteOptions{}))
		f.client.PrependReactor("update", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
			lease := action.(clienttesting.UpdateAction).GetObject()
			return f.client.Tracker().Create(action.GetResource(), lease, leaseName.Namespace) == nil, lease, nil
		})
		must(t, f.client.Tracker().Add(settingsWithLimit("0")))
		f.run(time.Minute)
		f.members[0].wantMessage("paused")

		_, err := f.client.CoreV1().ConfigMaps(leaseName.Namespace).Update(t.Context(), settingsWithLimit("2"), metav1.UpdateOptions{})
		must(t, err)
		f.run(2 * time.Minute)
		f.want(upgrade.Current, upgrade.Current, upgrade.Current)
		if f.peak != 2 {
			t.Errorf("%d hosts were on trial at once", f.peak)
		}
	})
}

// The Lease of a release that has moved from Helm to Argo CD keeps its old annotations.
func TestConfigMapOverridesTheSettingsOfTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 1, 1)
		must(t, f.client.Tracker().Add(settingsWithLimit("0")))
		f.run(time.Minute)
		f.members[0].wantMessage("paused")
	})
}
