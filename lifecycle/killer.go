// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"log/slog"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// pluginFailureGrace is the grace period of a pod that a fatal plugin error fails.
const pluginFailureGrace = time.Second

// podKiller terminates the pods that the node fails, as for an eviction, a preemption or a shutdown, and records the reasons.
type podKiller struct {
	*podView
	recorder eventRecorder
	log      *slog.Logger

	failures podmap.Map[*status.Failure]
}

// kill terminates a pod within grace and fails it, without blocking. A pod that is already terminating keeps its outcome, and
// only its grace period can shrink. kill reports whether it failed the pod.
func (k *podKiller) kill(pod *v1.Pod, why *status.Failure, grace time.Duration) bool {
	return k.killBy(pod, why, grace, time.Time{})
}

// killBy is kill with a deadline that no outage postpones.
func (k *podKiller) killBy(pod *v1.Pod, why *status.Failure, grace time.Duration, deadline time.Time) bool {
	current, ok := k.pods.Get(pod.UID)
	if !ok {
		return false
	}
	failed := !k.workers.TerminationRequested(pod.UID) && k.failures.Add(pod.UID, why)
	if failed {
		k.log.Info("Killing pod", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "reason", why.Reason, "message", why.Message)
	}
	k.workers.Update(podworker.Update{Type: podworker.Kill, Pod: k.resizes.Allocated(current), Grace: &grace, Deadline: deadline})
	return failed
}

// failOnPluginError fails the pod if its sync ended with a fatal plugin error, and reports whether it did.
func (k *podKiller) failOnPluginError(pod *v1.Pod, err error) bool {
	failure, ok := errors.AsType[*pluginapi.PodError](err)
	if !ok || !failure.Fatal {
		return false
	}
	k.kill(pod, &status.Failure{Reason: failure.Reason, Message: failure.Message}, pluginFailureGrace)
	return true
}

// wasEvicted reports whether this or an earlier node process evicted the pod.
func (k *podKiller) wasEvicted(uid types.UID) bool {
	if why := k.failure(uid); why != nil {
		return why.Reason == evict.Reason
	}
	pod, ok := k.pods.Get(uid)
	return ok && pod.Status.Phase == v1.PodFailed && pod.Status.Reason == evict.Reason
}

// failure returns why this process failed the pod, or nil if it did not.
func (k *podKiller) failure(uid types.UID) *status.Failure {
	why, _ := k.failures.Get(uid)
	return why
}
