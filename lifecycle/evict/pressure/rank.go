// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// podUsage is a pod's usage of the starved resource, in total and by container name.
type podUsage struct {
	total      int64
	containers map[string]int64
}

// Eviction describes the eviction of one pod.
type Eviction struct {
	Pod     *v1.Pod
	Signal  evict.Signal
	Message string
	// Annotations are those of the kubelet's Evicted event.
	Annotations map[string]string
	Grace       time.Duration
}

// firstToEvict returns the pod that the kubelet's ranking puts first: pods without usage data or above their request, then the lower
// priority, then the larger usage above the request. PIDs have no request, so the priority comes first.
func firstToEvict(pods []*v1.Pod, name v1.ResourceName, usage map[types.UID]podUsage) *v1.Pod {
	excess := make(map[types.UID]int64, len(pods))
	for _, pod := range pods {
		request := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})[name]
		excess[pod.UID] = usage[pod.UID].total - request.Value()
	}
	tier := func(pod *v1.Pod) int {
		switch _, known := usage[pod.UID]; {
		case !known && name != resourcePIDs:
			return 0
		case excess[pod.UID] > 0 || name == resourcePIDs:
			return 1
		default:
			return 2
		}
	}
	return slices.MinFunc(pods, func(a, b *v1.Pod) int {
		return cmp.Or(
			cmp.Compare(tier(a), tier(b)), cmp.Compare(corev1.PodPriority(a), corev1.PodPriority(b)),
			cmp.Compare(excess[b.UID], excess[a.UID]), cmp.Compare(a.UID, b.UID),
		)
	})
}

// evictionOf returns the kubelet's message, event annotations and grace period for evicting a pod.
func evictionOf(pod *v1.Pod, b Breach, usage podUsage, maxGrace time.Duration) Eviction {
	name := signalKinds[b.Signal].resource
	var message strings.Builder
	fmt.Fprintf(&message, "The node was low on resource: %s. Threshold quantity: %s, available: %s. ",
		name, quantity(name, b.Value.Of(b.Capacity)), quantity(name, b.Available))
	annotations := map[string]string{"starved_resource": string(name)}
	const consumption = "%s %s was using %s, request is %s, has larger consumption of %s. "
	if whole := pod.Spec.Resources; whole != nil {
		if request, ok := whole.Requests[name]; ok {
			fmt.Fprintf(&message, consumption, "Pod", pod.Name, quantity(name, usage.total), request.String(), name)
			annotations["offending_pod"], annotations["offending_pod_usage"] = pod.Name, quantity(name, usage.total)
		}
	}
	var offenders, amounts []string
	for _, c := range podrules.Containers(pod) {
		request := c.Resources.Requests[name]
		if used := usage.containers[c.Name]; used > request.Value() {
			fmt.Fprintf(&message, consumption, "Container", c.Name, quantity(name, used), request.String(), name)
			offenders, amounts = append(offenders, c.Name), append(amounts, quantity(name, used))
		}
	}
	annotations["offending_containers"], annotations["offending_containers_usage"] = strings.Join(offenders, ","), strings.Join(amounts, ",")

	grace := evict.Grace
	if b.GracePeriod > 0 {
		if grace = podrules.GracePeriod(pod, v1.DefaultTerminationGracePeriodSeconds*time.Second); maxGrace >= 0 {
			grace = min(grace, maxGrace)
		}
	}
	return Eviction{Pod: pod, Signal: b.Signal, Message: message.String(), Annotations: annotations, Grace: grace}
}
