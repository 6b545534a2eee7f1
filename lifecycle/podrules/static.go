// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// AnnotationSource is the kubelet's annotation for a pod's source: api, file or http.
const AnnotationSource = cri.AnnotationSource

// Static reports whether the pod is a static pod. Pod sources ensure that a pod from the API server cannot pose as one.
func Static(pod *v1.Pod) bool { return cri.Static(pod) }

// StaticLabel returns the value of the kubelet's "static" metric label.
func StaticLabel(static bool) string {
	if static {
		return "true"
	}
	return ""
}
