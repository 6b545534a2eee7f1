// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodenet

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coreinformers "k8s.io/client-go/informers/core/v1"
	discoveryinformers "k8s.io/client-go/informers/discovery/v1"
	networkinginformers "k8s.io/client-go/informers/networking/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/network/services"
	"github.com/tombolo-dev/tombolo/provider/apierr"
)

// watcher caches the objects of the Service table.
type watcher struct {
	services, slices cache.SharedIndexInformer
	cidrs            cache.SharedIndexInformer // nil if the API is absent or not readable
}

// isDenied reports whether the credentials are the problem.
func isDenied(err error) bool { return errdefs.IsPermissionDenied(err) || errdefs.IsUnauthorized(err) }

// newWatcher reads Services as the node, and the rest with client. It fails if client may not list EndpointSlices.
func newWatcher(ctx context.Context, node, client kubernetes.Interface) (*watcher, error) {
	one := metav1.ListOptions{Limit: 1}
	if _, err := client.DiscoveryV1().EndpointSlices(metav1.NamespaceAll).List(ctx, one); err != nil {
		return nil, fmt.Errorf("listing EndpointSlices: %w", apierr.Classify(err))
	}
	w := &watcher{
		services: coreinformers.NewServiceInformer(node, metav1.NamespaceAll, 0, nil),
		slices:   discoveryinformers.NewEndpointSliceInformer(client, metav1.NamespaceAll, 0, nil),
	}
	cidrs, err := ListServiceCIDRs(ctx, client)
	if len(cidrs) > 0 {
		w.cidrs = networkinginformers.NewServiceCIDRInformer(client, 0, nil)
	}
	return w, err
}

// ListServiceCIDRs returns the cluster's Service CIDRs, or none if that API is absent or not readable.
func ListServiceCIDRs(ctx context.Context, client kubernetes.Interface) (cidrs []netip.Prefix, err error) {
	list, err := client.NetworkingV1().ServiceCIDRs().List(ctx, metav1.ListOptions{})
	if err = apierr.Classify(err); isDenied(err) || errdefs.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("listing ServiceCIDRs: %w", err)
	}
	for i := range list.Items {
		cidrs = appendCIDRs(cidrs, &list.Items[i])
	}
	return cidrs, nil
}

func appendCIDRs(cidrs []netip.Prefix, object *networkingv1.ServiceCIDR) []netip.Prefix {
	for _, text := range object.Spec.CIDRs {
		if cidr, err := netip.ParsePrefix(text); err == nil && !slices.Contains(cidrs, cidr) {
			cidrs = append(cidrs, cidr)
		}
	}
	return cidrs
}

func (w *watcher) informers() []cache.SharedIndexInformer {
	if w.cidrs == nil {
		return []cache.SharedIndexInformer{w.services, w.slices}
	}
	return []cache.SharedIndexInformer{w.services, w.slices, w.cidrs}
}

// start runs the informers in running until ctx is canceled. They call changed after each change.
func (w *watcher) start(ctx context.Context, running *sync.WaitGroup, changed func()) {
	for _, informer := range w.informers() {
		// Both calls fail only on an informer that has started.
		_ = informer.SetTransform(strip)
		_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc: func(any) { changed() }, UpdateFunc: func(_, _ any) { changed() }, DeleteFunc: func(any) { changed() },
		})
		running.Go(func() { informer.RunWithContext(ctx) })
	}
}

// strip drops the largest unused fields, because every node caches every object.
func strip(object any) (any, error) {
	if meta, ok := object.(metav1.Object); ok {
		meta.SetManagedFields(nil)
		meta.SetAnnotations(nil)
	}
	return object, nil
}

func (w *watcher) awaitSync(ctx context.Context) error {
	for _, informer := range w.informers() {
		select {
		case <-informer.HasSyncedChecker().Done():
		case <-ctx.Done():
			return fmt.Errorf("waiting for the Services and EndpointSlices: %w", errdefs.ErrUnavailable)
		}
	}
	return nil
}

// fill adds the cached objects to in.
func (w *watcher) fill(in *services.Input) {
	in.Services, in.Slices = list[*v1.Service](w.services), list[*discoveryv1.EndpointSlice](w.slices)
	if w.cidrs != nil {
		for _, object := range list[*networkingv1.ServiceCIDR](w.cidrs) {
			in.ServiceCIDRs = appendCIDRs(in.ServiceCIDRs, object)
		}
	}
}

func list[T metav1.Object](informer cache.SharedIndexInformer) (objects []T) {
	for _, item := range informer.GetStore().List() {
		if object, ok := item.(T); ok {
			objects = append(objects, object)
		}
	}
	return objects
}
