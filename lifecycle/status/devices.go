// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// setDeviceHealth sets the allocatedResourcesStatus of init and regular containers.
func (g *generator) setDeviceHealth(status *v1.PodStatus) {
	if g.in.DeviceHealth == nil {
		return
	}
	set := func(containers []v1.Container, statuses, old []v1.ContainerStatus) {
		for i := range statuses {
			name := statuses[i].Name
			c := slices.IndexFunc(containers, func(c v1.Container) bool { return c.Name == name })
			if c < 0 {
				continue
			}
			health, known := g.in.DeviceHealth(&containers[c])
			if before := podrules.FindStatus(old, name); !known && before != nil {
				health = before.AllocatedResourcesStatus
			}
			statuses[i].AllocatedResourcesStatus = health
		}
	}
	set(g.in.Pod.Spec.InitContainers, status.InitContainerStatuses, g.old.InitContainerStatuses)
	set(g.in.Pod.Spec.Containers, status.ContainerStatuses, g.old.ContainerStatuses)
}
