// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// errServicesNotSynced uses the kubelet's text.
var errServicesNotSynced = &waitError{
	text: "services have not yet been read at least once, cannot construct envvars", class: errdefs.ErrUnavailable,
}

// services caches the Services of all namespaces, because the ones needed for environment variables are unknown until a pod starts.
type services struct {
	reflector *cache.Reflector
	clock     clock.Clock
	// synced is closed after the first complete list.
	synced chan struct{}

	mu sync.Mutex
	// all indexes the Services by namespace, then name.
	all map[string]map[string]*v1.Service
}

func newServices(o Options) *services {
	s := &services{clock: o.Clock, synced: make(chan struct{}), all: map[string]map[string]*v1.Service{}}
	lw := typedwatch.ListWatch(o.Client, o.Client.CoreV1().Services(metav1.NamespaceAll))
	store := typedwatch.Store[*v1.Service]{What: "services", Prepare: trimService, OnPut: s.put, OnDelete: s.remove, OnList: s.replace}
	s.reflector = cache.NewReflectorWithOptions(lw, &v1.Service{}, store, cache.ReflectorOptions{Name: "services", Clock: o.Clock})
	return s
}

func (s *services) run(ctx context.Context) { s.reflector.RunWithContext(ctx) }

func (s *services) list(ctx context.Context, namespace string) ([]*v1.Service, error) {
	if err := await(ctx, s.clock, s.synced); err != nil {
		return nil, err
	}
	if !isClosed(s.synced) {
		return nil, errServicesNotSynced
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	named := s.all[namespace]
	out := make([]*v1.Service, 0, len(named))
	for _, name := range slices.Sorted(maps.Keys(named)) {
		out = append(out, named[name])
	}
	return out, nil
}

func (s *services) put(service *v1.Service) {
	s.mu.Lock()
	defer s.mu.Unlock()
	indexService(s.all, service)
}

func (s *services) remove(service *v1.Service) {
	s.mu.Lock()
	defer s.mu.Unlock()
	named := s.all[service.Namespace]
	delete(named, service.Name)
	if len(named) == 0 {
		delete(s.all, service.Namespace)
	}
}

func (s *services) replace(list []*v1.Service) {
	all := map[string]map[string]*v1.Service{}
	for _, service := range list {
		indexService(all, service)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = all
	ensureClosed(s.synced)
}

func indexService(all map[string]map[string]*v1.Service, service *v1.Service) {
	if all[service.Namespace] == nil {
		all[service.Namespace] = map[string]*v1.Service{}
	}
	all[service.Namespace][service.Name] = service
}

// trimService keeps only the fields needed for environment variables: a cluster may have thousands.
func trimService(service *v1.Service) (*v1.Service, error) {
	return &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: service.Namespace, Name: service.Name, UID: service.UID},
		Spec:       v1.ServiceSpec{Type: service.Spec.Type, ClusterIP: service.Spec.ClusterIP, Ports: service.Spec.Ports},
	}, nil
}
