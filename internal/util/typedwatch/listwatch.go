// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package typedwatch

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// ListWatch returns the source of a reflector or an informer. client is only used to detect WatchList support.
func ListWatch[L runtime.Object](client kubernetes.Interface, resource Client[L]) cache.ListerWatcher {
	return cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			return resource.List(ctx, options)
		},
		WatchFuncWithContext: resource.Watch,
	}, client)
}

// Unstreamed keeps a reflector from streaming its lists. A streamed list bypasses the list function, and the reflector collects it in a
// store of its own.
type Unstreamed struct{ *cache.ListWatch }

// IsWatchListSemanticsUnSupported is the method through which a reflector detects this.
func (Unstreamed) IsWatchListSemanticsUnSupported() bool { return true }

// NewInformer returns an informer without indexes or resyncs. example is an empty object of the resource.
func NewInformer[L runtime.Object](client kubernetes.Interface, resource Client[L], example runtime.Object) cache.SharedIndexInformer {
	return cache.NewSharedIndexInformer(ListWatch(client, resource), example, 0, cache.Indexers{})
}

// SetTransform makes an informer cache the result of transform for each object. It has no effect once the informer has started.
func SetTransform[T any](informer cache.SharedIndexInformer, transform func(T) T) {
	_ = informer.SetTransform(func(item any) (any, error) {
		if object, ok := item.(T); ok {
			return transform(object), nil
		}
		return item, nil
	})
}

// Cached returns an informer's objects, or none for a nil informer. They must not be modified.
func Cached[T metav1.Object](informer cache.SharedIndexInformer) (objects []T) {
	if informer == nil {
		return nil
	}
	for _, item := range informer.GetStore().List() {
		if object, ok := item.(T); ok {
			objects = append(objects, object)
		}
	}
	return objects
}
