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
	certificatesv1 "k8s.io/api/certificates/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/apierr"
)

// errBundlesNotSynced uses the kubelet's text.
var errBundlesNotSynced = &waitError{text: "ClusterTrustBundle informer has not yet synced", class: errdefs.ErrUnavailable}

// bundles caches all ClusterTrustBundles, which are few, public, and selected by signer and labels. The watch starts on first use.
type bundles struct {
	reflector *cache.Reflector
	changed   func([]types.UID)
	clock     clock.Clock
	// wanted is closed on first use, and synced after the first complete list.
	wanted, synced chan struct{}

	mu  sync.Mutex
	all map[string]*certificatesv1.ClusterTrustBundle
	// readers are the pods that have read any bundle.
	readers map[types.UID]struct{}
}

var _ cache.ReflectorStore = (*bundles)(nil)

func newBundles(o Options) *bundles {
	b := &bundles{
		changed: o.Changed, clock: o.Clock, wanted: make(chan struct{}), synced: make(chan struct{}),
		all: map[string]*certificatesv1.ClusterTrustBundle{}, readers: map[types.UID]struct{}{},
	}
	lw := newListWatch(o.Client, o.Client.CertificatesV1().ClusterTrustBundles(), "", func(error) {})
	b.reflector = cache.NewReflectorWithOptions(lw, &certificatesv1.ClusterTrustBundle{}, b,
		cache.ReflectorOptions{Name: "clustertrustbundles", Clock: o.Clock})
	return b
}

func (b *bundles) run(ctx context.Context) {
	select {
	case <-b.wanted:
		b.reflector.RunWithContext(ctx)
	case <-ctx.Done():
	}
}

func (b *bundles) named(ctx context.Context, pod *v1.Pod, name string) (*certificatesv1.ClusterTrustBundle, error) {
	if err := b.await(ctx, pod.UID); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	bundle, ok := b.all[name]
	if !ok {
		return nil, apierr.Classify(apierrors.NewNotFound(certificatesv1.Resource("clustertrustbundle"), name))
	}
	return bundle, nil
}

// signedBy returns the signer's bundles that match the label selector, sorted by name.
func (b *bundles) signedBy(ctx context.Context, pod *v1.Pod, signer string, wanted labels.Selector) ([]*certificatesv1.ClusterTrustBundle, error) {
	if err := b.await(ctx, pod.UID); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	var out []*certificatesv1.ClusterTrustBundle
	for _, name := range slices.Sorted(maps.Keys(b.all)) {
		if bundle := b.all[name]; bundle.Spec.SignerName == signer && wanted.Matches(labels.Set(bundle.Labels)) {
			out = append(out, bundle)
		}
	}
	return out, nil
}

// await registers the pod as a reader, starts the watch if necessary, and waits up to syncTimeout for the cache to sync.
func (b *bundles) await(ctx context.Context, uid types.UID) error {
	b.mu.Lock()
	b.readers[uid] = struct{}{}
	ensureClosed(b.wanted)
	b.mu.Unlock()
	if err := await(ctx, b.clock, b.synced); err != nil {
		return err
	}
	if !isClosed(b.synced) {
		return errBundlesNotSynced
	}
	return nil
}

func (b *bundles) forget(uid types.UID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.readers, uid)
}

func (b *bundles) Add(obj any) error { return b.put(obj) }

func (b *bundles) Update(obj any) error { return b.put(obj) }

func (b *bundles) put(obj any) error {
	bundle, err := bundleOf(obj)
	if err == nil {
		b.change(func() { b.all[bundle.Name] = bundle })
	}
	return err
}

func (b *bundles) Delete(obj any) error {
	bundle, err := bundleOf(obj)
	if err == nil {
		b.change(func() { delete(b.all, bundle.Name) })
	}
	return err
}

func (b *bundles) Replace(list []any, _ string) error {
	all := map[string]*certificatesv1.ClusterTrustBundle{}
	for _, obj := range list {
		bundle, err := bundleOf(obj)
		if err != nil {
			return err
		}
		all[bundle.Name] = bundle
	}
	b.change(func() {
		b.all = all
		ensureClosed(b.synced)
	})
	return nil
}

func (b *bundles) Resync() error { return nil }

// change applies do to the cache and notifies all readers, since any bundle may match their selectors.
func (b *bundles) change(do func()) {
	b.mu.Lock()
	do()
	readers := slices.Collect(maps.Keys(b.readers))
	b.mu.Unlock()
	b.changed(readers)
}

func bundleOf(obj any) (*certificatesv1.ClusterTrustBundle, error) {
	bundle, ok := obj.(*certificatesv1.ClusterTrustBundle)
	if !ok {
		return nil, fmt.Errorf("watching trust bundles: got a %T", obj)
	}
	return bundle, nil
}
