// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/tombolo-dev/tombolo/test/chart"
)

// Render renders the chart.
func (e *Environment) Render(ctx context.Context, r chart.Release) ([]*unstructured.Unstructured, error) {
	r.Chart = ChartPath()
	manifests, err := chart.Template(ctx, r)
	if err != nil {
		return nil, err
	}
	return chart.Objects(manifests)
}

// Apply applies objects with one kubectl process, which reports each object that fails.
func (e *Environment) Apply(ctx context.Context, objects []*unstructured.Unstructured, flags ...string) error {
	var manifests bytes.Buffer
	for _, o := range objects {
		if err := json.NewEncoder(&manifests).Encode(o.Object); err != nil {
			return err
		}
	}
	cmd := e.Cluster.KubectlCommand(ctx, append([]string{"apply", "-f", "-"}, flags...)...)
	cmd.Stdin = &manifests
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("applying %d objects: %w: %s", len(objects), err, out)
	}
	return nil
}
