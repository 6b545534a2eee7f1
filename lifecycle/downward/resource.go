// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package downward

import (
	"fmt"
	"strconv"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Resource resolves a resourceFieldRef in multiples of its divisor, rounded up. If ref names no container, it refers to own.
// An unset CPU, memory or ephemeral storage limit defaults to the pod-level limit, and then to node allocatable.
func Resource(pod *v1.Pod, own *v1.Container, ref *v1.ResourceFieldSelector, allocatable v1.ResourceList) (string, error) {
	c, err := containerOf(pod, own, ref.ContainerName)
	if err != nil {
		return "", err
	}
	list, text, _ := strings.Cut(ref.Resource, ".")
	name := v1.ResourceName(text)
	switch {
	case list == "requests" && supported(name):
		return multiples(c.Resources.Requests[name], name, ref.Divisor), nil
	case list == "limits" && supported(name):
		return multiples(limit(pod, c, name, allocatable), name, ref.Divisor), nil
	default:
		return "", fmt.Errorf("unsupported container resource : %s", ref.Resource)
	}
}

func containerOf(pod *v1.Pod, own *v1.Container, name string) (*v1.Container, error) {
	if name == "" && own != nil {
		return own, nil
	}
	if c, kind := podrules.Find(pod, name); c != nil && kind != podrules.EphemeralContainer {
		return c, nil
	}
	return nil, fmt.Errorf("container %s not found", name)
}

// supported reports whether the downward API exposes the resource.
func supported(name v1.ResourceName) bool {
	return defaulted(name) || strings.HasPrefix(string(name), v1.ResourceHugePagesPrefix)
}

// defaulted reports whether an unset limit of the resource defaults to node allocatable.
func defaulted(name v1.ResourceName) bool {
	return name == v1.ResourceCPU || name == v1.ResourceMemory || name == v1.ResourceEphemeralStorage
}

func limit(pod *v1.Pod, c *v1.Container, name v1.ResourceName, allocatable v1.ResourceList) resource.Quantity {
	own := c.Resources.Limits[name]
	if !own.IsZero() || !defaulted(name) {
		return own
	}
	if pod.Spec.Resources != nil && name != v1.ResourceEphemeralStorage {
		if whole := pod.Spec.Resources.Limits[name]; !whole.IsZero() {
			return whole
		}
	}
	return allocatable[name]
}

// multiples returns q divided by divisor, rounded up. CPU is computed in millicores and other resources in whole units.
func multiples(q resource.Quantity, name v1.ResourceName, divisor resource.Quantity) string {
	if divisor.IsZero() {
		divisor = resource.MustParse("1")
	}
	amount, by := q.Value(), divisor.Value()
	if name == v1.ResourceCPU {
		amount, by = q.MilliValue(), divisor.MilliValue()
	}
	n := amount / by
	if amount%by > 0 {
		n++
	}
	return strconv.FormatInt(n, 10)
}
