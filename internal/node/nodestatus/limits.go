// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// These limits keep a host from inflating its Node, which every watcher of Nodes receives. No real machine comes near them.
const (
	maxHugePageSizes     = 16
	maxRuntimeHandlers   = 64
	maxImageName         = 512
	maxExtendedResources = 128
)

// labelValue returns text, or "" if a label cannot have it as its value.
func labelValue(text string) string {
	if len(content.IsLabelValue(text)) > 0 {
		return ""
	}
	return text
}

// limited returns the devices without the resources for which the Node has no room. An entry outlives its plugin, so the limit
// counts all extended resources of the Node.
func (d devices) limited(api *v1.Node) devices {
	room := maxExtendedResources - len(podrules.ExtendedResources(api.Status.Capacity))
	d.capacity = maps.Clone(d.capacity)
	for _, name := range slices.Sorted(maps.Keys(d.capacity)) {
		if _, listed := api.Status.Capacity[name]; listed {
			continue
		}
		if room--; room < 0 {
			delete(d.capacity, name)
		}
	}
	return d
}
