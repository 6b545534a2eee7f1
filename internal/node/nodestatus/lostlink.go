// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"math"
	"slices"
	"time"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/engine/machine"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

const (
	// defaultToleration is the tolerationSeconds that the API server gives a pod for each of the two taints of an outage.
	defaultToleration = 300
	forever           = math.MaxInt64
	// maxReadyWithoutLink is about as long as the Node of a vanished kubelet stays Ready.
	maxReadyWithoutLink = time.Minute
	// taintDelay covers the node controller's period, and the time for a status to reach it.
	taintDelay = 10 * time.Second
)

// tolerance is how many seconds a pod stays on a Node that has the taint not-ready, or the taint unreachable.
type tolerance struct{ notReady, unreachable int64 }

// tolerances omits the pods that an eviction no longer affects.
func tolerances(pods []*v1.Pod) []tolerance {
	var out []tolerance
	for _, pod := range pods {
		if pod.DeletionTimestamp == nil && !podrules.Terminal(pod.Status.Phase) && !cri.Static(pod) {
			out = append(out, tolerance{toleratedSeconds(pod, v1.TaintNodeNotReady), toleratedSeconds(pod, v1.TaintNodeUnreachable)})
		}
	}
	return out
}

func toleratedSeconds(pod *v1.Pod, key string) int64 {
	taint := &v1.Taint{Key: key, Effect: v1.TaintEffectNoExecute}
	for _, toleration := range pod.Spec.Tolerations {
		if !toleration.ToleratesTaint(logr.Discard(), taint, false) {
			continue
		}
		if toleration.TolerationSeconds == nil { // Kubernetes also applies the first match
			return forever
		}
		return *toleration.TolerationSeconds
	}
	return 0
}

// extendsNotReady reports whether the pod relies on the taint not-ready to outlast an outage. A cluster's default can be shorter than
// Kubernetes' own, so any other value may be an extension.
func (t tolerance) extendsNotReady() bool {
	return t.notReady > t.unreachable && t.notReady != defaultToleration
}

// shortensNotReady reports whether the pod relies on the taint not-ready to fail over early.
func (t tolerance) shortensNotReady() bool {
	return t.notReady < defaultToleration && t.unreachable == defaultToleration
}

// needsUnreachableFirst reports whether the pod's own toleration of unreachable would have no effect if the Node were not-ready for a
// while before. Kubernetes keeps a pod's eviction time when one taint replaces another, unless the pod tolerates the new one forever.
func (t tolerance) needsUnreachableFirst(while time.Duration) bool {
	switch t.unreachable {
	case t.notReady, defaultToleration:
		return false
	case forever:
		return t.notReady <= int64((while + taintDelay).Seconds())
	}
	return true
}

// lostLink is what decides the status of the Ready condition while the link is down.
type lostLink struct {
	lasted, timeout time.Duration
	// reported is the status that the Node has.
	reported  v1.ConditionStatus
	pods      []tolerance
	podsKnown bool
}

// status chooses the Node's taint: none for True, not-ready for False, and unreachable for Unknown.
func (l lostLink) status() v1.ConditionStatus {
	switch {
	case slices.ContainsFunc(l.pods, tolerance.extendsNotReady):
		return v1.ConditionFalse
	case l.reported == v1.ConditionUnknown: // a restart of this process does not restart the outage
		return v1.ConditionUnknown
	case !l.podsKnown:
		return v1.ConditionFalse
	case l.lasted >= l.timeout:
		return v1.ConditionUnknown
	case l.skipsNotReady():
		return v1.ConditionTrue
	}
	return v1.ConditionFalse
}

// skipsNotReady reports whether the Node goes from True directly to Unknown, as a kubelet's does.
func (l lostLink) skipsNotReady() bool {
	if l.timeout > maxReadyWithoutLink {
		return false
	}
	needed := slices.ContainsFunc(l.pods, func(t tolerance) bool { return t.needsUnreachableFirst(l.timeout) })
	return needed && l.reported == v1.ConditionTrue && !slices.ContainsFunc(l.pods, tolerance.shortensNotReady)
}

// statusWithoutLink returns the status that the Ready condition has if the link is down.
func (c *Controller) statusWithoutLink(s *machine.State, prior []v1.NodeCondition, now time.Time) v1.ConditionStatus {
	if s.Link == nil || c.opts.LinkTimeout == 0 {
		return v1.ConditionFalse
	}
	pods, known := c.opts.Pods()
	lost := lostLink{lasted: now.Sub(s.Link.Since), timeout: c.opts.LinkTimeout, pods: tolerances(pods), podsKnown: known}
	if ready := condition(prior, v1.NodeReady); ready != nil {
		lost.reported = ready.Status
	}
	return lost.status()
}
