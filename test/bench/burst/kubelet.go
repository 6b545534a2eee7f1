// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// allocatable is what every Node offers.
var allocatable = v1.ResourceList{
	v1.ResourceCPU:    *resource.NewMilliQuantity(machineMilliCPU, resource.DecimalSI),
	v1.ResourceMemory: resource.MustParse("16Gi"),
	v1.ResourcePods:   resource.MustParse("110"),
}

// inform calls a handler for the events of an informer until the cell ends.
func (c *cell) inform(ctx context.Context, informer cache.SharedIndexInformer, handler cache.ResourceEventHandlerFuncs) error {
	if _, err := informer.AddEventHandler(handler); err != nil {
		return err
	}
	c.background.Go(func() { informer.RunWithContext(ctx) })
	if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
		return context.Cause(ctx)
	}
	return nil
}

func (c *cell) informOfNodes(ctx context.Context, handler cache.ResourceEventHandlerFuncs) error {
	return c.inform(ctx, typedwatch.NewInformer(c.client, c.client.CoreV1().Nodes(), &v1.Node{}), handler)
}

func (c *cell) nameOf(object any) string {
	name, err := cache.DeletionHandlingMetaNamespaceKeyFunc(object)
	c.check(err)
	return name
}

// simulateKubelets makes each new Node Ready, and runs each bound pod.
func (c *cell) simulateKubelets(ctx context.Context) error {
	err := c.informOfNodes(ctx, cache.ResourceEventHandlerFuncs{AddFunc: func(node any) { c.check(c.makeReady(ctx, c.nameOf(node))) }})
	if err != nil {
		return err
	}
	// A pod enters this selection when it is bound.
	bound := typedwatch.WithFields(c.client.CoreV1().Pods(metav1.NamespaceDefault), "spec.nodeName!=")
	return c.inform(ctx, typedwatch.NewInformer(c.client, bound, &v1.Pod{}), cache.ResourceEventHandlerFuncs{AddFunc: func(object any) {
		if pod, ok := object.(*v1.Pod); ok {
			c.background.Go(func() { c.check(c.runPod(ctx, pod)) })
		}
	}})
}

func (c *cell) makeReady(ctx context.Context, name string) error {
	ready := v1.NodeCondition{Type: v1.NodeReady, Status: v1.ConditionTrue, LastHeartbeatTime: metav1.Now(), LastTransitionTime: metav1.Now()}
	status := v1.NodeStatus{Capacity: allocatable, Allocatable: allocatable, Conditions: []v1.NodeCondition{ready}}
	patch, err := json.Marshal(map[string]any{"status": status})
	if err != nil {
		return err
	}
	_, err = c.client.CoreV1().Nodes().PatchStatus(ctx, name, patch)
	return err
}

func (c *cell) runPod(ctx context.Context, pod *v1.Pod) error {
	index, err := strconv.Atoi(pod.Labels[labelJob])
	if err != nil {
		return err
	}
	c.recorder.podBound(index)
	if err := c.setPhase(ctx, pod, v1.PodRunning); err != nil {
		return err
	}
	if !sleep(ctx, c.trace.jobs[index].duration) {
		return context.Cause(ctx)
	}
	if _, err := c.client.CoreV1().Nodes().Get(ctx, pod.Spec.NodeName, metav1.GetOptions{}); err != nil {
		return fmt.Errorf("looking for the Node of the running pod %s: %w", pod.Name, err)
	}
	if err := c.setPhase(ctx, pod, v1.PodSucceeded); err != nil {
		return err
	}
	c.recorder.podFinished(index)
	return nil
}

// setPhase fails for a pod that has been evicted.
func (c *cell) setPhase(ctx context.Context, pod *v1.Pod, phase v1.PodPhase) error {
	patch := fmt.Appendf(nil, `{"status": {"phase": %q}}`, phase)
	patched, err := c.client.CoreV1().Pods(pod.Namespace).Patch(ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	if err == nil && patched.DeletionTimestamp != nil {
		return fmt.Errorf("the pod %s has been evicted from %s", pod.Name, pod.Spec.NodeName)
	}
	return err
}
