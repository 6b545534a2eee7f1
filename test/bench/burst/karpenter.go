// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"k8s.io/client-go/tools/cache"
)

// The provider reserves 100m and 10Mi of an instance type's resources.
const instanceTypes = `[{
  "name": "machine", "architecture": "amd64", "operatingSystems": ["linux"],
  "resources": {"cpu": "4100m", "memory": "16394Mi"},
  "offerings": [{"Price": 1, "Requirements": [
    {"key": "karpenter.sh/capacity-type", "operator": "In", "values": ["on-demand"]},
    {"key": "topology.kubernetes.io/zone", "operator": "In", "values": ["zone"]}
  ]}]
}]`

const nodePool = `
apiVersion: karpenter.kwok.sh/v1alpha1
kind: KWOKNodeClass
metadata: {name: burst}
spec: {nodeRegistrationDelay: %s}
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata: {name: burst}
spec:
  limits: {nodes: "%d"}
  disruption:
    consolidationPolicy: WhenEmpty
    consolidateAfter: %s
    budgets: [{nodes: 100%%}]
  template:
    spec:
      nodeClassRef: {group: karpenter.kwok.sh, kind: KWOKNodeClass, name: burst}
      requirements: [{key: kubernetes.io/os, operator: In, values: [linux]}]
`

// startKarpenter returns once Karpenter has accepted its NodePool.
func (c *cell) startKarpenter(ctx context.Context) error {
	types, pool := filepath.Join(c.cluster.StateDir(), "instance-types.json"), filepath.Join(c.cluster.StateDir(), "nodepool.yaml")
	if err := os.WriteFile(types, []byte(instanceTypes), 0o644); err != nil {
		return err
	}
	if err := os.WriteFile(pool, fmt.Appendf(nil, nodePool, bootTime, maxMachines, idleTime), 0o644); err != nil {
		return err
	}
	define := []string{"create", "--validate=false"}
	for _, resource := range []string{"nodepools", "nodeclaims", "kwoknodeclasses"} {
		define = append(define, "--filename", filepath.Join(c.cluster.Bin(), "karpenter-"+resource+".yaml"))
	}
	for _, args := range [][]string{
		define,
		{"wait", "--for=condition=Established", "--timeout=3m", "customresourcedefinitions", "--all"},
		{"create", "--filename", pool},
	} {
		if _, err := c.cluster.Kubectl(ctx, args...); err != nil {
			return err
		}
	}
	err := c.runAutoscaler(ctx, []string{"KUBECONFIG=" + c.cluster.Kubeconfig()}, "karpenter-kwok", "--instance-types-file-path="+types,
		"--batch-idle-duration="+batchDelay.String(), "--batch-max-duration="+batchDelay.String(),
		"--disable-leader-election", "--metrics-port=0", "--health-probe-port=0")
	if err != nil {
		return err
	}
	if _, err := c.cluster.Kubectl(ctx, "wait", "--for=condition=Ready", "--timeout=3m", "nodepool/burst"); err != nil {
		return err
	}
	return c.informOfNodes(ctx, cache.ResourceEventHandlerFuncs{
		AddFunc: func(node any) {
			c.recorder.called("create")
			c.recorder.machineCreated(c.nameOf(node), bootTime)
		},
		DeleteFunc: func(node any) {
			c.recorder.called("delete")
			c.recorder.machineDeleted(c.nameOf(node))
		},
	})
}
