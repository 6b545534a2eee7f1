// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package clusterwatch

import (
	"sync"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// byService is the index of the EndpointSlices by the namespace/name of their Service.
const byService = "service"

// serviceChanges collects the Services whose own object or EndpointSlices have changed.
type serviceChanges struct {
	services, slices cache.SharedIndexInformer

	mu sync.Mutex
	// names holds the Services that have changed since the last call of take. It is nil before the first call, which returns all Services.
	names map[types.NamespacedName]bool
}

// track registers event handlers that record each changed Service and call changed. It must be called before slices starts.
func (s *serviceChanges) track(changed func()) {
	mark := func(objects ...any) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, object := range objects {
			if s.names != nil {
				s.names[serviceOf(object)] = true
			}
		}
		changed()
	}
	// AddIndexers and AddEventHandler fail only on an informer that has stopped.
	_ = s.slices.AddIndexers(cache.Indexers{byService: func(slice any) ([]string, error) {
		return []string{serviceOf(slice).String()}, nil
	}})
	for _, informer := range []cache.SharedIndexInformer{s.services, s.slices} {
		_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc:    func(object any) { mark(object) },
			UpdateFunc: func(before, after any) { mark(before, after) }, // a slice can move to another Service
			DeleteFunc: func(object any) { mark(object) },
		})
	}
}

func serviceOf(object any) types.NamespacedName {
	switch o := object.(type) {
	case cache.DeletedFinalStateUnknown:
		return serviceOf(o.Obj)
	case *discoveryv1.EndpointSlice:
		return services.ServiceOf(o)
	case *v1.Service:
		return types.NamespacedName{Namespace: o.Namespace, Name: o.Name}
	}
	return types.NamespacedName{}
}

// take adds the Services that have changed since the previous call to in, and returns the deleted ones. An informer updates its store
// before it calls a handler, so a change that this call misses is marked for the next one.
func (s *serviceChanges) take(in *services.Input) (deleted []types.NamespacedName) {
	s.mu.Lock()
	names := s.names
	s.names = map[types.NamespacedName]bool{}
	s.mu.Unlock()
	if names == nil {
		in.Services, in.Slices = typedwatch.Cached[*v1.Service](s.services), typedwatch.Cached[*discoveryv1.EndpointSlice](s.slices)
	}
	for name := range names {
		object, _, _ := s.services.GetStore().GetByKey(name.String()) // an informer's store has no errors
		service, exists := object.(*v1.Service)
		if !exists {
			deleted = append(deleted, name)
			continue
		}
		in.Services = append(in.Services, service)
		own, _ := s.slices.GetIndexer().ByIndex(byService, name.String()) // ByIndex fails only for an unregistered index
		for _, object := range own {
			if slice, ok := object.(*discoveryv1.EndpointSlice); ok {
				in.Slices = append(in.Slices, slice)
			}
		}
	}
	return deleted
}
