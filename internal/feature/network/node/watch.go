// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	"github.com/tombolo-dev/tombolo/internal/util/apierr"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// watcher holds the informer caches from which the Service table is built.
type watcher struct {
	serviceChanges
	cidrs cache.SharedIndexInformer // nil if the ServiceCIDR API is absent or not readable
	pods  *objectcache.Pods         // nil unless the settings need it
}

// isDenied reports whether err is an authentication or authorization failure.
func isDenied(err error) bool { return errdefs.IsPermissionDenied(err) || errdefs.IsUnauthorized(err) }

// newWatcher creates the informers. The Service informer uses the node's identity, and the others use client. It fails if client may not
// list a resource that the settings need.
func newWatcher(ctx context.Context, node, client kubernetes.Interface, nodeName string, s *Settings) (*watcher, error) {
	one := metav1.ListOptions{Limit: 1}
	if _, err := client.DiscoveryV1().EndpointSlices(metav1.NamespaceAll).List(ctx, one); err != nil {
		return nil, fmt.Errorf("listing EndpointSlices: %w", apierr.Classify(err))
	}
	w := &watcher{serviceChanges: serviceChanges{
		services: objectcache.NewInformer(node, node.CoreV1().Services(metav1.NamespaceAll), &v1.Service{}),
		slices:   objectcache.NewInformer(client, client.DiscoveryV1().EndpointSlices(metav1.NamespaceAll), &discoveryv1.EndpointSlice{}),
	}}
	if s.watchesPods() {
		if _, err := client.CoreV1().Pods(metav1.NamespaceAll).List(ctx, one); err != nil {
			return nil, fmt.Errorf("listing pods: %w", apierr.Classify(err))
		}
		w.pods = objectcache.NewPods(objectcache.AllPods(client), nodeName)
	}
	cidrs, err := ListServiceCIDRs(ctx, client)
	if len(cidrs) > 0 {
		w.cidrs = objectcache.NewInformer(client, client.NetworkingV1().ServiceCIDRs(), &networkingv1.ServiceCIDR{})
	}
	return w, err
}

// ListServiceCIDRs returns the cluster's Service CIDRs, or none if that API is absent or not readable.
func ListServiceCIDRs(ctx context.Context, client kubernetes.Interface) (cidrs []netip.Prefix, err error) {
	list, err := client.NetworkingV1().ServiceCIDRs().List(ctx, metav1.ListOptions{})
	err = apierr.Classify(err)
	if isDenied(err) || errdefs.IsNotFound(err) {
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

// others returns the informer for ServiceCIDRs, if it exists.
func (w *watcher) others() objectcache.Group {
	if w.cidrs == nil {
		return nil
	}
	return objectcache.Group{w.cidrs}
}

// serviceCIDRs returns the cached Service CIDRs in order.
func (w *watcher) serviceCIDRs() (cidrs []netip.Prefix) {
	for _, object := range typedwatch.Cached[*networkingv1.ServiceCIDR](w.cidrs) {
		cidrs = appendCIDRs(cidrs, object)
	}
	slices.SortFunc(cidrs, netip.Prefix.Compare)
	return cidrs
}
