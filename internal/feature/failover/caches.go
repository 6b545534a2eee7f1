// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	informers "k8s.io/client-go/informers/core/v1"
	listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/util/conditions"
)

// caches show where a failover may be due, so that a healthy cluster causes almost no requests.
type caches struct {
	nodes              listers.NodeLister
	nodePods, replicas listers.PodLister
}

// startCaches runs the informers until ctx is canceled. An incomplete cache only delays a decision.
func startCaches(ctx context.Context, o Options, running *sync.WaitGroup) caches {
	start := func(informer cache.SharedIndexInformer) cache.Indexer {
		_ = informer.SetTransform(strip) // fails only after the start
		running.Go(func() { informer.RunWithContext(ctx) })
		return informer.GetIndexer()
	}
	selecting := func(selector string) func(*metav1.ListOptions) {
		return func(options *metav1.ListOptions) { options.LabelSelector = selector }
	}
	pods := func(selector labels.Selector) listers.PodLister {
		return listers.NewPodLister(start(informers.NewFilteredPodInformer(o.Client, o.Namespace, 0, nil, selecting(selector.String()))))
	}
	return caches{
		nodes:    listers.NewNodeLister(start(informers.NewFilteredNodeInformer(o.Client, 0, nil, selecting("!"+labelVirtualNode)))),
		nodePods: pods(o.NodePods),
		replicas: pods(o.Replicas),
	}
}

// strip is a cache.TransformFunc that drops the large fields.
func strip(object any) (any, error) {
	switch typed := object.(type) {
	case *v1.Node:
		typed.ManagedFields = nil
		typed.Annotations = nil
		typed.Status = v1.NodeStatus{Conditions: []v1.NodeCondition{conditions.OfNode(typed, v1.NodeReady)}}
	case *v1.Pod:
		typed.ManagedFields = nil
		typed.Spec.Containers = nil
		typed.Spec.Volumes = nil
	}
	return object, nil
}
