// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// An obstacle is why a controller does not replace a pod once the pod has gone, or "".

const replacesAtOnce = "starts a replacement at once"

func daemonSetObstacle(set *appsv1.DaemonSet) string {
	strategy := set.Spec.UpdateStrategy
	if strategy.Type == appsv1.OnDeleteDaemonSetStrategyType || strategy.RollingUpdate == nil {
		return ""
	}
	if surge, _ := intstr.GetScaledValueFromIntOrPercent(strategy.RollingUpdate.MaxSurge, 100, true); surge > 0 { // nil is an error, and 0
		return replacesAtOnce
	}
	return ""
}

func deploymentObstacle(deployment *appsv1.Deployment) string {
	switch spec := deployment.Spec; {
	case spec.Strategy.Type != appsv1.RecreateDeploymentStrategyType:
		return replacesAtOnce
	case spec.Paused:
		return "is paused"
	case ptr.Deref(spec.Replicas, 1) == 0:
		return "has no replicas"
	}
	return ""
}

func statefulSetObstacle(set *appsv1.StatefulSet, pod *v1.Pod) string {
	if index := ordinalIndex(set, pod); index < 0 || index >= int(ptr.Deref(set.Spec.Replicas, 1)) {
		return "no longer has the pod's ordinal"
	}
	return ""
}

// ordinalIndex returns a pod's position in its StatefulSet, which is negative if its name has no ordinal.
func ordinalIndex(set *appsv1.StatefulSet, pod *v1.Pod) int {
	ordinal, err := strconv.Atoi(strings.TrimPrefix(pod.Name, set.Name+"-"))
	if err != nil {
		return -1
	}
	return ordinal - int(ptr.Deref(set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
}

// getsCurrentRevision reports whether a pod's replacement is created from status.currentRevision instead of the template. It follows
// newVersionedStatefulSetPod in Kubernetes' pkg/controller/statefulset.
func getsCurrentRevision(set *appsv1.StatefulSet, pod *v1.Pod) bool {
	switch strategy := set.Spec.UpdateStrategy; {
	case strategy.RollingUpdate != nil:
		return ordinalIndex(set, pod) < int(ptr.Deref(strategy.RollingUpdate.Partition, 0))
	case strategy.Type == appsv1.RollingUpdateStatefulSetStrategyType: // the API server defaults rollingUpdate only along with the type
		return ordinalIndex(set, pod) < currentReplicasWithout(&set.Status, pod)
	}
	return false // OnDelete and Recreate
}

// currentReplicasWithout returns status.currentReplicas as it will be when a deleted pod has gone. The controller updates the status only
// after the deletion, and from then on counts the pod in replicas, but neither as current nor as updated.
func currentReplicasWithout(status *appsv1.StatefulSetStatus, pod *v1.Pod) int {
	predatesDeletion := status.CurrentReplicas+status.UpdatedReplicas >= status.Replicas
	if predatesDeletion && revisionOf(pod) == status.CurrentRevision {
		return int(status.CurrentReplicas) - 1
	}
	return int(status.CurrentReplicas)
}

func revisionOf(pod *v1.Pod) string { return pod.Labels[appsv1.ControllerRevisionHashLabelKey] }
