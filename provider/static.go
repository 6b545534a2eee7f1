// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// existingPods returns a function that lists the node's pods on the host.
func existingPods(runtime *cri.Client) func(context.Context) (map[types.NamespacedName]types.UID, error) {
	return func(ctx context.Context) (map[types.NamespacedName]types.UID, error) {
		sandboxes, err := runtime.ListSandboxes(ctx, "")
		if err != nil {
			return nil, err
		}
		return podsByName(sandboxes), nil
	}
}

// podsByName sorts sandboxes in place. If pods share a name, a ready sandbox counts, because the host's clock may have been set back,
// and otherwise the newest.
func podsByName(sandboxes []*runtimeapi.PodSandbox) map[types.NamespacedName]types.UID {
	slices.SortFunc(sandboxes, func(a, b *runtimeapi.PodSandbox) int {
		return cmp.Or(cmp.Compare(b.GetState(), a.GetState()), cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt())) // SANDBOX_READY is 0
	})
	pods := map[types.NamespacedName]types.UID{}
	for _, sandbox := range sandboxes {
		meta := sandbox.GetMetadata()
		pods[types.NamespacedName{Namespace: meta.GetNamespace(), Name: meta.GetName()}] = types.UID(meta.GetUid())
	}
	return pods
}
