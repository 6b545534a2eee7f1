// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package platform

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
)

// sampledNodes is enough, because all Nodes of a cluster have the same CNI.
const sampledNodes = 10

// OrdinaryNodes selects a sample of the Nodes that are not Tombolo's.
func OrdinaryNodes() metav1.ListOptions {
	return metav1.ListOptions{LabelSelector: "!tombolo.dev/virtual-node", Limit: sampledNodes}
}

// ListNodes returns Network.Nodes, through the first client that may list them.
func ListNodes(ctx context.Context, server Server, clients []kubernetes.Interface) ([]v1.Node, error) {
	options := OrdinaryNodes()
	if server.Platform() == K3s {
		options.LabelSelector = "node-role.kubernetes.io/control-plane"
	}
	for _, client := range clients {
		list, err := client.CoreV1().Nodes().List(ctx, options)
		if err == nil {
			return list.Items, nil
		}
		if !apierrors.IsForbidden(err) {
			return nil, fmt.Errorf("listing Nodes: %w", err)
		}
	}
	return nil, nil
}

// ReadFelix returns Network.Felix, through the first client that may read it. It sends no request to a cluster without Calico.
func ReadFelix(ctx context.Context, server Server, clients []kubernetes.Interface) (Felix, error) {
	var api string
	switch {
	case slices.Contains(server.Groups, "crd.projectcalico.org"):
		api = "/apis/crd.projectcalico.org/v1"
	case slices.Contains(server.Groups, "projectcalico.org"):
		api = "/apis/projectcalico.org/v3"
	default:
		return Felix{}, nil
	}
	for _, client := range clients {
		request := client.CoreV1().RESTClient().Get().AbsPath(api, "felixconfigurations", "default")
		body, err := request.SetHeader("Accept", runtime.ContentTypeJSON).DoRaw(ctx)
		if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
			continue
		}
		var configuration struct {
			Spec Felix `json:"spec"`
		}
		if err == nil {
			err = json.Unmarshal(body, &configuration)
		}
		if err != nil {
			return Felix{}, fmt.Errorf("reading Calico's default FelixConfiguration: %w", err)
		}
		return configuration.Spec, nil
	}
	return Felix{}, nil
}
