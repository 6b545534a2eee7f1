// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"sync"

	vkerrdefs "github.com/virtual-kubelet/virtual-kubelet/errdefs"
	"github.com/virtual-kubelet/virtual-kubelet/node"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle"
)

// PodView is the engine's read-only view of the desired pods. No method blocks, and results must not be modified.
type PodView interface {
	// Pods returns the desired pods, including terminating ones.
	Pods() []*v1.Pod
	// Pod returns a pod by name. If several pods share the name, it returns the one that currently exists in the API.
	Pod(namespace, name string) (*v1.Pod, bool)
	// Status returns the most recently computed status of the pod with that UID.
	Status(uid types.UID) (v1.PodStatus, bool)
}

// Provider forwards the events of a pod source to the lifecycle engine, and serves pod queries from the engine's PodView.
// To run a node under virtual-kubelet's controllers, use Embedded.
type Provider struct {
	source lifecycle.PodSource
	events chan lifecycle.PodEvent
	// changed is called after the engine has received an event.
	changed func()
	// view serves the pod queries. It is the engine that consumes the events, so it is set once that is built, before Run.
	view PodView
}

var (
	_ node.PodLifecycleHandler = (*Provider)(nil)
	_ lifecycle.PodSource      = (*Provider)(nil)
)

// newProvider returns a Provider that is driven by source once Run is called.
func newProvider(source lifecycle.PodSource, changed func()) *Provider {
	return &Provider{source: source, events: make(chan lifecycle.PodEvent), changed: changed}
}

// Run runs the pod source and forwards its events until ctx is canceled.
func (p *Provider) Run(ctx context.Context) {
	var source sync.WaitGroup
	defer source.Wait()
	source.Go(func() { p.source.Run(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case event := <-p.source.Events():
			if p.dispatch(ctx, event) != nil {
				return // ctx was canceled
			}
		}
	}
}

// dispatch maps a pod event to the PodLifecycleHandler method that virtual-kubelet would call. Status-only changes and removals
// from the API bypass the handler: the former have no method, and DeletePod could mistake the latter for a graceful deletion.
func (p *Provider) dispatch(ctx context.Context, event lifecycle.PodEvent) error {
	switch {
	case event.Type == lifecycle.PodAdded:
		return p.CreatePod(ctx, event.Pod)
	case event.Type == lifecycle.PodUpdated && event.Pod.DeletionTimestamp != nil:
		return p.DeletePod(ctx, event.Pod)
	case event.Type == lifecycle.PodUpdated:
		return p.UpdatePod(ctx, event.Pod)
	default:
		return p.send(ctx, event)
	}
}

// send blocks until the engine receives the event. The wait is short because the engine's loop never blocks.
func (p *Provider) send(ctx context.Context, event lifecycle.PodEvent) error {
	select {
	case p.events <- event:
		p.changed()
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Events returns the channel on which the engine receives pod events.
func (p *Provider) Events() <-chan lifecycle.PodEvent { return p.events }

// Live reads the pod directly from the API server, bypassing all caches.
func (p *Provider) Live(ctx context.Context, namespace, name string) (*v1.Pod, error) {
	return p.source.Live(ctx, namespace, name)
}

// CreatePod notifies the engine of a new pod and returns as soon as the engine has received it. The outcome is reported in
// the pod's status. CreatePod fails only if ctx is done.
func (p *Provider) CreatePod(ctx context.Context, pod *v1.Pod) error {
	return p.send(ctx, lifecycle.PodEvent{Type: lifecycle.PodAdded, Pod: pod})
}

// UpdatePod notifies the engine of a new version of a pod.
func (p *Provider) UpdatePod(ctx context.Context, pod *v1.Pod) error {
	return p.send(ctx, lifecycle.PodEvent{Type: lifecycle.PodUpdated, Pod: pod})
}

// DeletePod notifies the engine of a graceful deletion if the pod has a deletionTimestamp, and otherwise that its API object is
// gone. It is idempotent. The engine deletes the API object after the last container has stopped.
func (p *Provider) DeletePod(ctx context.Context, pod *v1.Pod) error {
	if pod.DeletionTimestamp != nil {
		return p.UpdatePod(ctx, pod)
	}
	return p.send(ctx, lifecycle.PodEvent{Type: lifecycle.PodRemoved, Pod: pod})
}

// GetPod returns a copy of the current pod with that name, with its latest status. A terminating pod is not returned once a
// new pod has taken its name.
func (p *Provider) GetPod(_ context.Context, namespace, name string) (*v1.Pod, error) {
	pod, ok := p.view.Pod(namespace, name)
	if !ok {
		return nil, notFound(namespace, name)
	}
	return withStatus(p.view, pod), nil
}

// GetPodStatus returns a copy of the latest status of the current pod with that name.
func (p *Provider) GetPodStatus(ctx context.Context, namespace, name string) (*v1.PodStatus, error) {
	pod, err := p.GetPod(ctx, namespace, name)
	if err != nil {
		return nil, err
	}
	return &pod.Status, nil
}

// GetPods returns copies of all desired pods.
func (p *Provider) GetPods(context.Context) ([]*v1.Pod, error) {
	return podsWithStatus(p.view), nil
}

func podsWithStatus(view PodView) []*v1.Pod {
	pods := view.Pods()
	out := make([]*v1.Pod, len(pods))
	for i, pod := range pods {
		out[i] = withStatus(view, pod)
	}
	return out
}

// withStatus returns a copy of the pod with the status that the engine computed for its UID, if there is one.
func withStatus(view PodView, pod *v1.Pod) *v1.Pod {
	out := pod.DeepCopy()
	if status, ok := view.Status(pod.UID); ok {
		status.DeepCopyInto(&out.Status)
	}
	return out
}

func notFound(namespace, name string) error {
	return vkerrdefs.NotFoundf("pod %s/%s not found on this node", namespace, name)
}
