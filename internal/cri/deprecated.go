// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// SetPodRanges passes the node's pod CIDRs to the runtime.
//
// Deprecated: Use SetPodCIDRs.
func (c *Client) SetPodRanges(ctx context.Context, ranges []string) error {
	return c.SetPodCIDRs(ctx, ranges)
}

// Hide adds the default masked and read-only paths to sc.
//
// Deprecated: Use AddDefaultMaskedPaths.
func Hide(sc *runtimeapi.LinuxContainerSecurityContext) { AddDefaultMaskedPaths(sc) }

// OwnUsers reports whether the pod requests its own user namespace.
//
// Deprecated: Use UsesUserNamespace.
func OwnUsers(pod *v1.Pod) bool { return UsesUserNamespace(pod) }

// UsersUnsupported returns the error for a runtime handler that does not support user namespaces.
//
// Deprecated: Use UserNamespaceError.
func UsersUnsupported(handler string) error { return UserNamespaceError(handler) }
