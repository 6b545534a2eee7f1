// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/platform"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// routeWait is twice the default period of a cloud's route controller.
	routeWait = 20 * time.Second

	routeProblem = "the Node has the condition NetworkUnavailable, which a cloud sets if it cannot route to a Node, so new pods stay Pending"
	routeRemedy  = "the built-in pod network needs no such route, so let the pods that run only on hosts tolerate " +
		v1.TaintNodeNetworkUnavailable + ":NoSchedule"
)

// networkCondition returns the Node's condition NetworkUnavailable, which is zero if no controller has set it.
func networkCondition(node *v1.Node) v1.NodeCondition {
	for _, c := range node.Status.Conditions {
		if c.Type == v1.NodeNetworkUnavailable {
			return c
		}
	}
	return v1.NodeCondition{}
}

// routeWarning returns the warning about NetworkUnavailable, or "".
func (r *statusRow) routeWarning() string {
	if !r.NetworkUnavailable {
		return ""
	}
	return routeProblem + "; " + routeRemedy
}

// awaitRoute returns the routeWarning of the machine's Node, or "" if the Node cannot be read. The Node is usually Ready before a
// route controller has processed it, so awaitRoute waits for the result in a cluster that has such a controller.
func (m *machine) awaitRoute(ctx context.Context) string {
	deadline := m.clock.Now()
	if hasRouteController(ctx, m.pool.client) {
		deadline = deadline.Add(routeWait)
	}
	for {
		node, err := m.pool.client.CoreV1().Nodes().Get(ctx, m.node, metav1.GetOptions{})
		if err != nil {
			return ""
		}
		if networkCondition(node).Status != "" {
			row := rowOf(node)
			return row.routeWarning()
		}
		if !m.clock.Now().Before(deadline) || !backoff.Sleep(ctx, m.clock, readyPoll) {
			return ""
		}
	}
}

// hasRouteController looks for the reason that k8s.io/cloud-provider/controllers/route sets on the cloud's own Nodes.
func hasRouteController(ctx context.Context, client kubernetes.Interface) bool {
	list, err := client.CoreV1().Nodes().List(ctx, platform.OrdinaryNodes())
	return err == nil && slices.ContainsFunc(list.Items, func(node v1.Node) bool { return networkCondition(&node).Reason == "RouteCreated" })
}
