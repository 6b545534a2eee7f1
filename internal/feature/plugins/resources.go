// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package plugins

import (
	"strings"

	v1 "k8s.io/api/core/v1"
)

// AnnotationDeviceResources lists the extended resources in a Node's capacity that device plugins serve, separated by commas. The other
// extended resources are an administrator's.
const AnnotationDeviceResources = "tombolo.dev/device-plugin-resources"

// DeviceResources returns the resources in AnnotationDeviceResources.
func DeviceResources(node *v1.Node) (names []v1.ResourceName) {
	for name := range strings.FieldsFuncSeq(node.Annotations[AnnotationDeviceResources], func(r rune) bool { return r == ',' }) {
		names = append(names, v1.ResourceName(name))
	}
	return names
}
