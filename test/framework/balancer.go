// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// StartBalancer stands in for the load balancer of the Service to which the host of a reverse link connects: it forwards connections to the
// Service's current endpoint.
func (r *HelmRelease) StartBalancer(to *Node) (stop func()) {
	r.Helper()
	listener, err := (&net.ListenConfig{}).Listen(r.Context(), "tcp", to.ListenAddress())
	Must(r.T, err)
	var connections sync.WaitGroup
	ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
	stop = sync.OnceFunc(func() {
		cancel()
		_ = listener.Close()
		connections.Wait()
	})
	r.Cleanup(stop)
	service := fmt.Sprintf("%s-%s-link", r.FullName(), to.NodeName)
	connections.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			connections.Go(func() {
				defer in.Close()
				if out, err := r.dialService(ctx, service); err == nil {
					pipe(ctx, in, out)
				}
			})
		}
	})
	return stop
}

// dialService connects to an endpoint of a Service.
func (r *HelmRelease) dialService(ctx context.Context, service string) (net.Conn, error) {
	list, err := r.Env.Cluster.Client().DiscoveryV1().EndpointSlices(r.Namespace).List(ctx, metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + service})
	if err != nil {
		return nil, err
	}
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if terminating := endpoint.Conditions.Terminating; terminating == nil || !*terminating {
				return (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort(endpoint.Addresses[0], fmt.Sprint(*slice.Ports[0].Port)))
			}
		}
	}
	return nil, poll.ErrNotYet
}

// pipe copies both ways until either end closes, or ctx is done.
func pipe(ctx context.Context, a, b net.Conn) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		_ = a.Close()
		_ = b.Close()
	})()
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
		both.Go(func() {
			defer cancel()
			_, _ = io.Copy(way[0], way[1])
		})
	}
	both.Wait()
}
