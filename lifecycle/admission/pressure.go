// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// reasonPressure is the kubelet's rejection reason for a node under memory, disk or PID pressure.
const reasonPressure = "Evicted"

// activePressures returns the pressure conditions that are true.
func activePressures(facts Facts) []v1.NodeConditionType {
	if len(facts.Pressure) > 0 || facts.Node == nil {
		return facts.Pressure
	}
	return pressure.Shortages(facts.Node)
}

// checkPressure rejects non-critical pods on a node under pressure, which arrive if the scheduler missed the condition or the pod
// tolerates its taint. Memory pressure alone only rejects BestEffort pods that do not tolerate it.
func checkPressure(pod *v1.Pod, facts Facts) *Rejection {
	active := activePressures(facts)
	if len(active) == 0 || cri.Critical(pod) {
		return nil
	}
	if slices.Equal(active, []v1.NodeConditionType{v1.NodeMemoryPressure}) &&
		(podrules.QOSClass(pod) != v1.PodQOSBestEffort || toleratesMemoryPressure(pod)) {
		return nil
	}
	return &Rejection{Reason: reasonPressure, Message: fmt.Sprintf("The node had condition: %v. ", active)}
}

func toleratesMemoryPressure(pod *v1.Pod) bool {
	taint := &v1.Taint{Key: v1.TaintNodeMemoryPressure, Effect: v1.TaintEffectNoSchedule}
	return corev1.TolerationsTolerateTaint(logr.Discard(), pod.Spec.Tolerations, taint, true)
}
