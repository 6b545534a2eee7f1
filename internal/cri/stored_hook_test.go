// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"slices"
	"testing"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredExitHookBelongsToItsContainer(t *testing.T) {
	stored.Each(t, "exithook", "0.11", func(f *stored.Fixture) {
		var owners []string
		for _, c := range f.Containers {
			owners = append(owners, hookOf(&runtimeapi.ContainerStatus{Labels: c.GetLabels(), Annotations: c.GetAnnotations()}))
		}
		slices.Sort(owners)
		f.Equal("the owners of the container and its hook", owners, []string{"", "main"})
	})
}
