// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package show

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// roomMillis is the CPU that fits two replicas of web.yaml, but not three.
const roomMillis = 250

// createBallast leaves room for two replicas on the ordinary node, however many CPUs that node has.
func (d *demo) createBallast(ctx context.Context) error {
	allocatable, err := d.Await(ctx, "kubectl get node "+d.Worker+" -o 'jsonpath={.status.allocatable.cpu}'")
	if err != nil {
		return err
	}
	requests, err := d.Await(ctx, "kubectl get pods -A --field-selector status.phase!=Succeeded,status.phase!=Failed,spec.nodeName="+d.Worker+
		" -o 'jsonpath={.items[*].spec.containers[*].resources.requests.cpu}'")
	if err != nil {
		return err
	}
	millis, err := ballastMillis(allocatable, strings.Fields(requests))
	if err != nil {
		return err
	}
	create := fmt.Sprintf("kubectl set resources --local -f test/demo/ballast.yaml --requests cpu=%dm -o yaml | kubectl create -f -", millis)
	if err := d.Run(ctx, create); err != nil {
		return err
	}
	_, err = d.Await(ctx, "kubectl get pod ballast -o wide", d.Worker)
	return err
}

// ballastMillis returns the CPU request that leaves roomMillis free on a node.
func ballastMillis(allocatable string, requests []string) (int64, error) {
	free, err := resource.ParseQuantity(allocatable)
	if err != nil {
		return 0, fmt.Errorf("parsing the allocatable CPU %q: %w", allocatable, err)
	}
	for _, text := range requests {
		request, err := resource.ParseQuantity(text)
		if err != nil {
			return 0, fmt.Errorf("parsing the CPU request %q: %w", text, err)
		}
		free.Sub(request)
	}
	if free.MilliValue() < roomMillis {
		return 0, fmt.Errorf("the ordinary node has %dm of CPU free, but the demo needs %dm: add a CPU", free.MilliValue(), roomMillis)
	}
	return free.MilliValue() - roomMillis, nil
}
