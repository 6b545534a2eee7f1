// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"testing"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
)

func TestDenialByAStartingAPIServerIsTransient(t *testing.T) {
	for deniedResource, transient := range map[string]bool{"*": true, "endpointslices": false} {
		client := fake.NewSimpleClientset()
		client.PrependReactor("*", deniedResource, func(action clienttesting.Action) (bool, runtime.Object, error) {
			return true, nil, apierrors.NewForbidden(v1.Resource(action.GetResource().Resource), "", nil)
		})
		both := credentials{client: client, account: client}
		_, err := withCredentials(t.Context(), both, func(ctx context.Context, client kubernetes.Interface) (*watcher, error) {
			return newWatcher(ctx, client, client, "edge", &Settings{})
		})
		if isTransient(err) != transient || isDenied(err) == transient {
			t.Errorf("a server that denies %s: %v; want a transient error: %t", deniedResource, err, transient)
		}
	}
}
