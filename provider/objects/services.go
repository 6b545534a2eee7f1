// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"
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

var _ cache.ReflectorStore = (*services)(nil)

func newServices(o Options) *services {
	s := &services{clock: o.Clock, synced: make(chan struct{}), all: map[string]map[string]*v1.Service{}}
	lw := newListWatch(o.Client, o.Client.CoreV1().Services(metav1.NamespaceAll), "", func(error) {})
	s.reflector = cache.NewReflectorWithOptions(lw, &v1.Service{}, s, cache.ReflectorOptions{Name: "services", Clock: o.Clock})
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

func (s *services) Add(obj any) error { return s.put(obj) }

func (s *services) Update(obj any) error { return s.put(obj) }

func (s *services) put(obj any) error {
	service, err := serviceOf(obj)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	indexService(s.all, service)
	return nil
}

func (s *services) Delete(obj any) error {
	service, err := serviceOf(obj)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	named := s.all[service.Namespace]
	delete(named, service.Name)
	if len(named) == 0 {
		delete(s.all, service.Namespace)
	}
	return nil
}

func (s *services) Replace(list []any, _ string) error {
	all := map[string]map[string]*v1.Service{}
	for _, obj := range list {
		service, err := serviceOf(obj)
		if err != nil {
			return err
		}
		indexService(all, service)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = all
	ensureClosed(s.synced)
	return nil
}

func (s *services) Resync() error { return nil }

func indexService(all map[string]map[string]*v1.Service, service *v1.Service) {
	if all[service.Namespace] == nil {
		all[service.Namespace] = map[string]*v1.Service{}
	}
	all[service.Namespace][service.Name] = service
}

// serviceOf checks the type of obj and keeps only the fields needed for environment variables: a cluster may have thousands.
func serviceOf(obj any) (*v1.Service, error) {
	service, ok := obj.(*v1.Service)
	if !ok {
		return nil, fmt.Errorf("watching services: got a %T", obj)
	}
	return &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: service.Namespace, Name: service.Name, UID: service.UID},
		Spec:       v1.ServiceSpec{Type: service.Spec.Type, ClusterIP: service.Spec.ClusterIP, Ports: service.Spec.Ports},
	}, nil
}
