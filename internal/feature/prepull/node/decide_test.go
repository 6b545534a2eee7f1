// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func wantEnding(t *testing.T, end *ending, want string) {
	t.Helper()
	got := ""
	if end != nil {
		got = end.reason + ": " + end.message
	}
	if (end == nil) != (want == "") || !strings.Contains(got, want) {
		t.Errorf("the wait ends with %q, want %q", got, want)
	}
}

func TestDecide(t *testing.T) {
	type input struct {
		pod, own, next *v1.PodSpec
		node           *v1.Node
	}
	taint := func(key string) []v1.Taint { return []v1.Taint{{Key: key, Effect: v1.TaintEffectNoSchedule}} }
	edge := []v1.Toleration{{Key: "edge", Operator: v1.TolerationOpExists}}
	login := []v1.LocalObjectReference{{Name: "login"}}
	for name, c := range map[string]struct {
		edit   func(input)
		images []string
		end    string
	}{
		"the template has a new image": {edit: func(input) {}, images: []string{newImage}},
		"it has an init container and an image volume": {
			edit: func(in input) {
				in.next.InitContainers = []v1.Container{{Name: "init", Image: "init:2"}}
				in.next.Volumes = []v1.Volume{{Name: "model", Image: &v1.ImageVolumeSource{Reference: "model:2"}}}
			},
			images: []string{"init:2", newImage, "model:2"},
		},
		"it selects other Nodes": {edit: func(in input) { in.next.NodeSelector = map[string]string{"wave": "1"} }, end: "does not select"},
		"it names another Node":  {edit: func(in input) { in.next.NodeName = "other" }, end: "does not select"},
		"it has dropped a toleration": {
			edit: func(in input) {
				in.node.Spec.Taints, in.pod.Tolerations, in.own.Tolerations = taint("edge"), edge, edge
			},
			end: "does not tolerate the taint edge",
		},
		"admission adds the toleration": {
			edit:   func(in input) { in.node.Spec.Taints, in.pod.Tolerations = taint("edge"), edge },
			images: []string{newImage},
		},
		"the Node is unreachable": {edit: func(in input) { in.node.Spec.Taints = taint(v1.TaintNodeUnreachable) }, images: []string{newImage}},
		"a webhook rewrites images": {
			edit: func(in input) { in.pod.Containers[0].Image = "mirror/" + oldImage },
			end:  "CannotWaitForImages: the image of main differs",
		},
		"a webhook injects a container": {
			edit: func(in input) {
				in.pod.Containers = append(in.pod.Containers, v1.Container{Name: "proxy", Image: "proxy"})
			},
			images: []string{newImage},
		},
		"the template has a new pull secret": {
			edit: func(in input) { in.next.ImagePullSecrets = login },
			end:  `CannotWaitForImages: the node may not read the pull secret "login"`,
		},
		"the pod has the pull secret": {
			edit:   func(in input) { in.next.ImagePullSecrets, in.pod.ImagePullSecrets = login, login },
			images: []string{newImage},
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod, own, next, node := runningPod(), templateWith(oldImage), templateWith(newImage), &v1.Node{}
			c.edit(input{&pod.Spec, &own.Spec, &next.Spec, node})
			containers, end := decide(pod, node, release{own: &own, next: &next, pullSecrets: next.Spec.ImagePullSecrets, pullSecretsKnown: true})
			wantEnding(t, end, c.end)
			if !slices.EqualFunc(containers, c.images, func(c v1.Container, image string) bool { return c.Image == image }) {
				t.Errorf("the pod waits for %v, want %v", containers, c.images)
			}
		})
	}
}

func TestOnlyAControllerThatReplacesAPodAfterwardHasARelease(t *testing.T) {
	type input struct {
		daemonSet   *appsv1.DaemonSet
		statefulSet *appsv1.StatefulSetSpec
		deployment  *appsv1.DeploymentSpec
		replicaSet  *appsv1.ReplicaSet
	}
	surge := func(value intstr.IntOrString) func(input) {
		return func(in input) {
			in.daemonSet.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxSurge: &value}
		}
	}
	partition := func(n int32) func(input) {
		return func(in input) {
			in.statefulSet.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: &n}
		}
	}
	unchanged := func(input) {}
	for name, c := range map[string]struct {
		kind string
		edit func(input)
		end  string
	}{
		"a DaemonSet":                 {kindDaemonSet, surge(intstr.FromString("0%")), ""},
		"a DaemonSet with maxSurge":   {kindDaemonSet, surge(intstr.FromString("1%")), replacesAtOnce},
		"a recreated DaemonSet":       {kindDaemonSet, func(in input) { in.daemonSet.UID = "other" }, "is deleted"},
		"a DaemonSet being deleted":   {kindDaemonSet, func(in input) { in.daemonSet.DeletionTimestamp = new(metav1.Now()) }, "is deleted"},
		"a StatefulSet":               {kindStatefulSet, partition(0), ""},
		"a partitioned StatefulSet":   {kindStatefulSet, partition(1), "at the current revision"},
		"a StatefulSet scaled down":   {kindStatefulSet, func(in input) { in.statefulSet.Replicas = new(int32(0)) }, "no longer has"},
		"a StatefulSet that moves on": {kindStatefulSet, func(in input) { in.statefulSet.Ordinals = &appsv1.StatefulSetOrdinals{Start: 1} }, "no longer has"},
		"a Deployment with Recreate":  {kindReplicaSet, unchanged, ""},
		"a rolling Deployment":        {kindReplicaSet, func(in input) { in.deployment.Strategy.Type = "RollingUpdate" }, replacesAtOnce},
		"a paused Deployment":         {kindReplicaSet, func(in input) { in.deployment.Paused = true }, "is paused"},
		"a Deployment scaled to zero": {kindReplicaSet, func(in input) { in.deployment.Replicas = new(int32(0)) }, "has no replicas"},
		"a ReplicaSet by itself":      {kindReplicaSet, func(in input) { in.replicaSet.OwnerReferences = nil }, "belongs to no"},
		"another kind":                {"Job", unchanged, "belongs to no"},
	} {
		t.Run(name, func(t *testing.T) {
			daemonSet := &appsv1.DaemonSet{ObjectMeta: objectMeta("shop"), Spec: appsv1.DaemonSetSpec{Template: templateWith(newImage)}}
			statefulSet := &appsv1.StatefulSet{ObjectMeta: objectMeta("shop"), Spec: appsv1.StatefulSetSpec{Template: templateWith(newImage)}}
			deployment := &appsv1.Deployment{ObjectMeta: objectMeta("shop"), Spec: appsv1.DeploymentSpec{Template: templateWith(newImage)}}
			deployment.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
			replicaSet := &appsv1.ReplicaSet{ObjectMeta: objectMeta("shop"), Spec: appsv1.ReplicaSetSpec{Template: templateWith(oldImage)}}
			replicaSet.OwnerReferences = ownedBy(kindDeployment, "shop")
			replicaSet.Spec.Template.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = "old"
			c.edit(input{daemonSet, &statefulSet.Spec, &deployment.Spec, replicaSet})
			pod := runningPod()
			pod.OwnerReferences = ownedBy(c.kind, "shop")
			if c.kind == kindStatefulSet {
				pod.Labels[appsv1.ControllerRevisionHashLabelKey] = "shop-old"
			}

			r, end, err := readerOf(pod, daemonSet, statefulSet, deployment, replicaSet, oldRevision(t)).read(t.Context())
			must(t, err)
			wantEnding(t, end, c.end)
			if end != nil {
				return
			}
			if image := r.next.Spec.Containers[0].Image; image != newImage {
				t.Errorf("the template has the image %s, want %s", image, newImage)
			}
			r.next = new(templateWith(oldImage))
			_, end = decide(pod, &v1.Node{}, r)
			wantEnding(t, end, "is that of the pod")
		})
	}
}
