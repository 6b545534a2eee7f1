// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// policyRemedy follows the error of a node that may not create a policyWatcher.
const policyRemedy = "grant list and watch on pods, namespaces and networkpolicies, or set --network-policy=false"

// policyWatcher holds the informer caches from which the NetworkPolicy rules are built.
type policyWatcher struct {
	policies, namespaces cache.SharedIndexInformer
	pods                 *objectcache.Pods
}

// newPolicyWatcher creates the informers. It fails if client may not list and watch their resources.
func newPolicyWatcher(ctx context.Context, client kubernetes.Interface, nodeName string) (*policyWatcher, error) {
	policies := client.NetworkingV1().NetworkPolicies(metav1.NamespaceAll)
	namespaces := client.CoreV1().Namespaces()
	if err := checkWatch(ctx, "NetworkPolicies", policies); err != nil {
		return nil, err
	}
	if err := checkWatch(ctx, "namespaces", namespaces); err != nil {
		return nil, err
	}
	if err := checkWatch(ctx, "pods", client.CoreV1().Pods(metav1.NamespaceAll)); err != nil {
		return nil, err
	}
	return &policyWatcher{
		policies:   objectcache.NewInformer(client, policies, &networkingv1.NetworkPolicy{}),
		namespaces: objectcache.NewInformer(client, namespaces, &v1.Namespace{}),
		pods:       objectcache.NewPods(objectcache.AllPods(client), nodeName),
	}, nil
}

func (w *policyWatcher) informers() objectcache.Group {
	return objectcache.Group{w.policies, w.namespaces}
}

type listObject interface {
	runtime.Object
	metav1.ListInterface
}

// checkWatch tries both requests of an informer, which would itself retry a denied one forever and serve stale objects meanwhile.
func checkWatch[L listObject](ctx context.Context, kind string, client typedwatch.Client[L]) error {
	list, err := client.List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return fmt.Errorf("listing %s: %w", kind, apierr.Classify(err))
	}
	changes, err := client.Watch(ctx, metav1.ListOptions{ResourceVersion: list.GetResourceVersion()})
	if err != nil {
		return fmt.Errorf("watching %s: %w", kind, apierr.Classify(err))
	}
	changes.Stop()
	return nil
}
