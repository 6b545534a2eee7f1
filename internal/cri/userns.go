// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"
)

// UsesUserNamespace reports whether the pod requests its own user namespace (hostUsers: false).
func UsesUserNamespace(pod *v1.Pod) bool { return !ptr.Deref(pod.Spec.HostUsers, true) }

// UserNamespaceError returns the kubelet's error for a pod whose runtime handler does not support user namespaces.
func UserNamespaceError(handler string) error {
	if handler == "" {
		return errors.New("can't set `spec.hostUsers: false`, runtime does not support user namespaces")
	}
	return fmt.Errorf("can't set `spec.hostUsers: false`, RuntimeClass handler %q does not support user namespaces", handler)
}

// userNamespace returns the pod's user namespace options. UIDs and GIDs share one mapping.
func userNamespace(pod *v1.Pod, ids *runtimeapi.IDMapping) (*runtimeapi.UserNamespace, error) {
	switch {
	case !UsesUserNamespace(pod):
		return &runtimeapi.UserNamespace{Mode: runtimeapi.NamespaceMode_NODE}, nil
	case ids == nil:
		return nil, UserNamespaceError("")
	}
	return &runtimeapi.UserNamespace{
		Mode: runtimeapi.NamespaceMode_POD, Uids: []*runtimeapi.IDMapping{ids}, Gids: []*runtimeapi.IDMapping{ids},
	}, nil
}

// idMappedMounts returns ID-mapped copies of mounts, so that files have the same owner IDs in the container as on the host.
func idMappedMounts(mounts []*runtimeapi.Mount, ids *runtimeapi.IDMapping) []*runtimeapi.Mount {
	out := make([]*runtimeapi.Mount, 0, len(mounts))
	for _, m := range mounts {
		m = proto.CloneOf(m)
		m.UidMappings, m.GidMappings = []*runtimeapi.IDMapping{ids}, []*runtimeapi.IDMapping{ids}
		out = append(out, m)
	}
	return out
}
