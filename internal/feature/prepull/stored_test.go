// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prepull

import (
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredConditionKeepsAPodWaiting(t *testing.T) {
	stored.Each(t, "images", "0.10", func(f *stored.Fixture) {
		if pod := stored.Object[v1.Pod](f, "app"); !Requested(pod) || !Waiting(pod) || Condition(pod).LastTransitionTime.Time.IsZero() {
			f.Errorf("the pod with %v and %+v does not wait", pod.Annotations, pod.Status.Conditions)
		}
	})
}
