// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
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

// IsExtended reports whether name is that of an extended resource, which a device plugin may serve.
func IsExtended(name string) bool {
	return strings.Contains(name, "/") && !strings.Contains(name, v1.ResourceDefaultNamespacePrefix) &&
		!strings.HasPrefix(name, v1.DefaultResourceRequestsPrefix) &&
		len(content.IsLabelKey(v1.DefaultResourceRequestsPrefix+name)) == 0
}

// The kind and the name of the one PodResources record.
const (
	PodResourcesKind = "pod-resources"
	PodResourcesName = "table"
)

// PodResources is the record from which the host serves the pod-resources API. It exists only once that API has been called.
type PodResources struct {
	// List is a serialized ListPodResourcesResponse of version v1.
	List []byte `json:"list"`
}
