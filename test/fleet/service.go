// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	discoveryclient "k8s.io/client-go/kubernetes/typed/discovery/v1"
	"k8s.io/utils/ptr"
)

// NewServiceBalancer returns a balancer that listens on address, given as host:port. It sends each connection to the first endpoint of a
// Service that is not terminating. While the API server is down, it keeps the last one. The caller must close the result.
func NewServiceBalancer(ctx context.Context, address string, slices discoveryclient.EndpointSliceInterface, service string) (*Balancer, error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	b := newBalancer(1, cancel)
	var last atomic.Pointer[string]
	b.findBackend = func(ctx context.Context) (string, error) {
		endpoint, err := findEndpoint(ctx, slices, service)
		if err == nil {
			last.Store(&endpoint)
		} else if known := last.Load(); known != nil && utilnet.IsConnectionRefused(err) {
			return *known, nil
		}
		return endpoint, err
	}
	if err := b.listen(ctx, address); err != nil {
		return nil, err
	}
	return b, nil
}

func findEndpoint(ctx context.Context, slices discoveryclient.EndpointSliceInterface, service string) (string, error) {
	list, err := slices.List(ctx, metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + service})
	if err != nil {
		return "", err
	}
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if !ptr.Deref(endpoint.Conditions.Terminating, false) {
				return net.JoinHostPort(endpoint.Addresses[0], strconv.Itoa(int(*slice.Ports[0].Port))), nil
			}
		}
	}
	return "", fmt.Errorf("the Service %s has no endpoint", service)
}
