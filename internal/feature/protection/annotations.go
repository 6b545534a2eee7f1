// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

// The pod annotations of cluster-autoscaler and Karpenter.
const (
	SafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	DoNotDisrupt = poolstore.AnnotationDoNotDisrupt
	// DoNotEvict is the earlier name of DoNotDisrupt, which many charts still set.
	DoNotEvict = "karpenter.sh/do-not-evict"
)

// Annotation returns the annotation that protects a pod, or "". A duration as Karpenter's value protects the pod until it has that age.
func Annotation(pod *v1.Pod, now time.Time) string {
	for _, key := range []string{DoNotDisrupt, DoNotEvict} {
		value := pod.Annotations[key]
		if age, err := time.ParseDuration(value); value == "true" || err == nil && now.Before(pod.CreationTimestamp.Add(age)) {
			return key
		}
	}
	if safe := pod.Annotations[SafeToEvict]; drain.IsWorkload(pod) && (safe == "false" || safe == "on-completion") {
		return SafeToEvict + "=" + safe
	}
	return ""
}

// FirstPod returns the unfinished, protected pod with the lowest UID, or nil. It ignores the pods of DaemonSets, which never finish.
func FirstPod(pods []*v1.Pod, now time.Time) (first *v1.Pod) {
	for _, pod := range pods {
		if drain.IsWorkload(pod) && Annotation(pod, now) != "" && (first == nil || pod.UID < first.UID) {
			first = pod
		}
	}
	return first
}
