// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package csi

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"
)

// syncTimeout bounds the wait for the first list of CSIDrivers.
const syncTimeout = 5 * time.Second

// csiDrivers caches the cluster's CSIDrivers. The watch starts at the first read, so a node without drivers has none.
type csiDrivers struct {
	clock    clock.Clock
	store    cache.Store
	informer cache.Controller
	wanted   chan struct{}
	want     func() // closes wanted
	// failure is the result of the last request.
	failure atomic.Pointer[error]
}

func newCSIDrivers(api kubernetes.Interface, clk clock.Clock) *csiDrivers {
	d := &csiDrivers{clock: clk, wanted: make(chan struct{})}
	d.want = sync.OnceFunc(func() { close(d.wanted) })
	d.store, d.informer = cache.NewInformerWithOptions(cache.InformerOptions{
		ObjectType: &storagev1.CSIDriver{}, Handler: cache.ResourceEventHandlerFuncs{},
		ListerWatcher: cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
			ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
				list, err := api.StorageV1().CSIDrivers().List(ctx, o)
				d.failure.Store(&err)
				return list, err
			},
			WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				w, err := api.StorageV1().CSIDrivers().Watch(ctx, o)
				d.failure.Store(&err)
				return w, err
			},
		}, api),
	})
	return d
}

func (d *csiDrivers) run(ctx context.Context) {
	select {
	case <-d.wanted:
		d.informer.RunWithContext(ctx)
	case <-ctx.Done():
	}
}

// get returns the spec of a CSIDriver, which must not be modified. It is the zero value if there is no such object.
func (d *csiDrivers) get(ctx context.Context, name string) (spec storagev1.CSIDriverSpec, err error) {
	d.want()
	if !d.informer.HasSynced() {
		if err := d.awaitSync(ctx); err != nil {
			return spec, err
		}
	}
	object, _, err := d.store.GetByKey(name)
	if found, ok := object.(*storagev1.CSIDriver); ok {
		spec = found.Spec
	}
	return spec, err
}

func (d *csiDrivers) awaitSync(ctx context.Context) error {
	timer := d.clock.NewTimer(syncTimeout)
	defer timer.Stop()
	select {
	case <-d.informer.HasSyncedChecker().Done():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C():
		err := errors.New("the API server has not responded")
		if failure := d.failure.Load(); failure != nil && *failure != nil {
			err = *failure
		}
		return fmt.Errorf("watching CSIDrivers: %w", err)
	}
}
