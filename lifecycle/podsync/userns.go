// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// ensureIDs sets the ID mapping of a pod with hostUsers=false. An existing sandbox proves runtime support, so only a new one is checked.
func (b *configBuilder) ensureIDs(ctx context.Context) error {
	if !cri.UsesUserNamespace(b.pod) {
		return nil
	}
	if b.actions.CreateSandbox {
		if err := b.checkHandler(ctx); err != nil {
			return err
		}
	}
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	ids, err := b.opts.Users.EnsureIDRange(timed, b.pod.UID)
	if err != nil {
		return fmt.Errorf("create user namespace: %w", timeoutAsUnavailable(err))
	}
	b.ids = &runtimeapi.IDMapping{HostId: ids.First, Length: ids.Length}
	return nil
}

// checkHandler rejects a runtime handler that does not advertise user namespace support.
func (b *configBuilder) checkHandler(ctx context.Context) error {
	handler, features, err := b.handlerFeatures(ctx)
	if err != nil {
		return err
	}
	if !ptr.Deref(features.UserNamespaces, false) {
		return cri.UserNamespaceError(handler)
	}
	return nil
}

// handlerFeatures returns the pod's runtime handler and the features that the node status lists for it (none if it is not
// listed). Unavailable means that the Node is not known yet.
func (b *configBuilder) handlerFeatures(ctx context.Context) (handler string, features v1.NodeRuntimeHandlerFeatures, err error) {
	handler, err = b.runtimeHandler(ctx)
	if err != nil {
		return "", features, err
	}
	node := b.opts.Node()
	if node == nil {
		return "", features, fmt.Errorf("the node's runtime handlers are not known yet: %w", errdefs.ErrUnavailable)
	}
	i := slices.IndexFunc(node.Status.RuntimeHandlers, func(h v1.NodeRuntimeHandler) bool {
		return h.Name == handler && h.Features != nil
	})
	if i >= 0 {
		features = *node.Status.RuntimeHandlers[i].Features
	}
	return handler, features, nil
}
