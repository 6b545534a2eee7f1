// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func revisionWith(t *testing.T, name, image string) *appsv1.ControllerRevision {
	data, err := json.Marshal(appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Template: templateWith(image)}})
	must(t, err)
	return &appsv1.ControllerRevision{ObjectMeta: objectMeta(name), Data: runtime.RawExtension{Raw: data}}
}

// The StatefulSet has three pods. Its current revision is "old", and its template is that of "new".
func TestPodWaitsForTheRevisionThatTheStatefulSetControllerPicks(t *testing.T) {
	type strategy = appsv1.StatefulSetUpdateStrategy
	bare := strategy{Type: appsv1.RollingUpdateStatefulSetStrategyType}
	partitioned := strategy{Type: bare.Type, RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(2))}}
	for name, c := range map[string]struct {
		strategy         strategy
		start, ordinal   int32
		revision         string
		current, updated int32
		// image is "" if the pod does not wait.
		image string
	}{
		"far below currentReplicas":            {bare, 0, 0, "old", 2, 0, ""},
		"just below currentReplicas":           {bare, 0, 1, "old", 2, 0, ""},
		"below it, counted from the start":     {bare, 5, 6, "old", 2, 0, ""},
		"at currentReplicas":                   {bare, 0, 1, "old", 1, 1, newImage},
		"the status still counts the pod":      {bare, 0, 1, "old", 2, 1, newImage},
		"the status predates the template":     {bare, 0, 2, "old", 3, 3, newImage},
		"it counts a pod that is far below":    {bare, 0, 0, "old", 2, 1, ""},
		"Recreate":                             {strategy{Type: appsv1.RecreateStatefulSetStrategyType}, 0, 0, "old", 2, 0, newImage},
		"OnDelete":                             {strategy{Type: appsv1.OnDeleteStatefulSetStrategyType}, 0, 0, "old", 2, 0, newImage},
		"below the partition":                  {partitioned, 0, 1, "old", 1, 1, ""},
		"at the partition":                     {partitioned, 0, 2, "old", 3, 0, newImage},
		"an updated pod below the partition":   {partitioned, 0, 1, "new", 1, 1, oldImage},
		"an updated pod below currentReplicas": {bare, 0, 0, "new", 2, 0, oldImage},
	} {
		t.Run(name, func(t *testing.T) {
			set := &appsv1.StatefulSet{
				ObjectMeta: objectMeta("shop"),
				Spec: appsv1.StatefulSetSpec{
					Replicas: new(int32(3)), Ordinals: &appsv1.StatefulSetOrdinals{Start: c.start},
					UpdateStrategy: c.strategy, Template: templateWith(newImage),
				},
				Status: appsv1.StatefulSetStatus{CurrentRevision: "old", Replicas: 3, CurrentReplicas: c.current, UpdatedReplicas: c.updated},
			}
			pod := runningPod()
			pod.Name = fmt.Sprintf("shop-%d", c.ordinal)
			pod.OwnerReferences = ownedBy(kindStatefulSet, "shop")
			pod.Labels[appsv1.ControllerRevisionHashLabelKey] = c.revision
			pod.Spec = templateWith(map[string]string{"old": oldImage, "new": newImage}[c.revision]).Spec

			reader := readerOf(pod, set, revisionWith(t, "old", oldImage), revisionWith(t, "new", newImage))
			r, end, err := reader.read(t.Context())
			must(t, err)
			var containers []v1.Container
			if end == nil {
				containers, end = decide(pod, &v1.Node{}, r)
			}
			if c.image == "" {
				wantEnding(t, end, "at the current revision")
			} else if len(containers) != 1 || containers[0].Image != c.image {
				t.Errorf("the pod waits for %v with the ending %v, want %s", containers, end, c.image)
			}
		})
	}
}
