// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package plugins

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
