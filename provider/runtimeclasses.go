// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"fmt"
	"sync"

	nodev1 "k8s.io/api/node/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typednodev1 "k8s.io/client-go/kubernetes/typed/node/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
)

// runtimeClasses looks up a RuntimeClass in the API whenever a sandbox needs it. Handlers are immutable, so the last one seen is
// used while the API server is unavailable, and pods can still restart after a host reboot. It is safe for concurrent use.
type runtimeClasses struct {
	client typednodev1.RuntimeClassesGetter

	mu       sync.Mutex
	handlers map[string]string
}

var _ podsync.RuntimeClasses = (*runtimeClasses)(nil)

func newRuntimeClasses(client typednodev1.RuntimeClassesGetter) *runtimeClasses {
	return &runtimeClasses{client: client, handlers: map[string]string{}}
}

// RuntimeHandler returns the handler of a RuntimeClass. Errors use the kubelet's text and have no errdefs class, so callers do
// not mistake an API server outage for a host outage.
func (r *runtimeClasses) RuntimeHandler(ctx context.Context, class string) (string, error) {
	rc, err := r.client.RuntimeClasses().Get(ctx, class, metav1.GetOptions{})
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case err == nil:
		r.handlers[class] = rc.Handler
		return rc.Handler, nil
	case apierrors.IsNotFound(err):
		delete(r.handlers, class)
		return "", apierrors.NewNotFound(nodev1.Resource("runtimeclass"), class)
	}
	if handler, known := r.handlers[class]; known {
		return handler, nil
	}
	return "", fmt.Errorf("failed to lookup RuntimeClass %s: %v", class, err) //nolint:errorlint // a wrapped timeout would pass for a host error
}
