// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	dto "github.com/prometheus/client_model/go"
	vkerrdefs "github.com/virtual-kubelet/virtual-kubelet/errdefs"
	"github.com/virtual-kubelet/virtual-kubelet/node"
	"github.com/virtual-kubelet/virtual-kubelet/node/api"
	v1 "k8s.io/api/core/v1"
	corev1listers "k8s.io/client-go/listers/core/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/internal/node/kubeletclient"
	"github.com/tombolo-dev/tombolo/internal/node/nodestatus"
	"github.com/tombolo-dev/tombolo/internal/node/podsource"
	"github.com/tombolo-dev/tombolo/internal/node/statussink"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// Embedded is a node that runs under virtual-kubelet's PodController, NodeController and HTTP routes. It implements
// nodeutil.Provider, node.PodNotifier and node.NodeProvider, with the same components as a node started by Run.
// Package embedded lists the guarantees that it loses.
type Embedded struct {
	cache corev1listers.PodLister
	nodes *nodestatus.External
	api   *kubeletclient.Client
	// annotations are those of the Node's template. The NodeController removes any that an update omits.
	annotations map[string]string

	// assembled is closed once source, sink and view are set.
	assembled chan struct{}
	source    *podsource.Controlled
	sink      *statussink.Notifier
	view      PodView

	// stopped is closed once err, the result of Run, and reason, which is never nil, are set.
	stopped     chan struct{}
	err, reason error
}

var (
	_ node.PodLifecycleHandler = (*Embedded)(nil)
	_ node.PodNotifier         = (*Embedded)(nil)
	_ node.NodeProvider        = (*Embedded)(nil)
)

// NewEmbedded starts a node, which runs until ctx is canceled and then leaves the pods on the host running. pods is the
// PodController's lister, and template is the Node that the NodeController will register. Package embedded wraps this function as a
// nodeutil.NewProviderFunc.
//
// NewEmbedded waits until the host's status is known, and fills template with it. Like Run, it waits indefinitely for the API
// server and the host.
//
// Only o.Kubernetes and o.Host are required. Name defaults to the template's, Listen to ":10250", MaxPods to 110, Clock to the real
// clock and Registry to a new one. The caller serves the kubelet API on Listen, so the options for its TLS must be unset.
func NewEmbedded(ctx context.Context, o Options, pods corev1listers.PodLister, template *v1.Node) (*Embedded, error) {
	if pods == nil || template == nil {
		return nil, errors.New("provider: the pod lister and the Node are required; pass those of nodeutil.ProviderConfig")
	}
	o, err := withTemplate(o, template)
	if err != nil {
		return nil, fmt.Errorf("provider options: %w", err)
	}
	e := &Embedded{
		cache: pods, nodes: nodestatus.NewExternal(), api: kubeletclient.New(), annotations: template.Annotations,
		assembled: make(chan struct{}), stopped: make(chan struct{}),
	}
	o.frontend = e
	go func() {
		defer close(e.stopped)
		e.err = Run(ctx, o)
		e.reason = cmp.Or(e.err, context.Cause(ctx), errStopped)
	}()
	select {
	case <-e.stopped:
		return nil, e.reason
	case initial := <-e.nodes.Initial():
		<-e.assembled // closed by a goroutine that starts together with the one that sent the Node
		// The NodeController writes the template at startup. Without the real status, every restart would make the Node NotReady.
		template.Labels, template.Annotations, template.Status = initial.Labels, merged(e.annotations, initial.Annotations), initial.Status
		template.Spec.Taints, template.Spec.ProviderID = initial.Spec.Taints, initial.Spec.ProviderID
		return e, nil
	}
}

// Wait waits until the node has stopped and its host connection is closed. It returns nil if the node stopped because its context
// was canceled.
func (e *Embedded) Wait() error {
	<-e.stopped
	return e.err
}

// Ping fails only after the node has stopped. Host health is reported through conditions instead, because a failing Ping would
// stop the status updates that explain the failure.
func (e *Embedded) Ping(ctx context.Context) error {
	if wakeup.IsClosed(e.stopped) {
		return fmt.Errorf("the provider has stopped: %w", e.reason)
	}
	return ctx.Err()
}

// NotifyNodeStatus sets the callback that receives the Node whenever its status changes. Only the first call has an effect.
func (e *Embedded) NotifyNodeStatus(ctx context.Context, callback func(*v1.Node)) {
	e.nodes.NotifyNodeStatus(ctx, func(n *v1.Node) {
		n.Annotations = merged(e.annotations, n.Annotations)
		callback(n)
	})
}

// RecreateNode is a node.ErrorHandler for failed status updates. It registers the Node again if it was deleted.
func (e *Embedded) RecreateNode(ctx context.Context, err error) error {
	return e.nodes.Recreate(ctx, err)
}

// CreatePod starts the pod asynchronously and reports the outcome in its status. It uses only the pod's name and UID, and fails
// only if the pod no longer exists.
func (e *Embedded) CreatePod(_ context.Context, pod *v1.Pod) error {
	return vkerrdefs.AsNotFound(e.source.Accept(pod))
}

// UpdatePod applies the pod's latest version.
func (e *Embedded) UpdatePod(ctx context.Context, pod *v1.Pod) error { return e.CreatePod(ctx, pod) }

// DeletePod terminates the pod asynchronously. It is idempotent.
func (e *Embedded) DeletePod(_ context.Context, pod *v1.Pod) error {
	e.source.Delete(pod)
	return nil
}

// GetPod returns a copy of the pod with its latest status. A pod that was replaced by another of the same name is not found;
// otherwise the PodController would not pass a replacement that has the same spec.
func (e *Embedded) GetPod(_ context.Context, namespace, name string) (*v1.Pod, error) {
	pod, ok := e.view.Pod(namespace, name)
	if !ok || e.source.Replaced(pod) {
		return nil, notFound(namespace, name)
	}
	return withStatus(e.view, pod), nil
}

// GetPodStatus returns a copy of the latest status of the pod that GetPod returns.
func (e *Embedded) GetPodStatus(ctx context.Context, namespace, name string) (*v1.PodStatus, error) {
	pod, err := e.GetPod(ctx, namespace, name)
	if err != nil {
		return nil, err
	}
	return &pod.Status, nil
}

// GetPods returns copies of all desired pods.
func (e *Embedded) GetPods(context.Context) ([]*v1.Pod, error) { return podsWithStatus(e.view), nil }

// NotifyPods sets the callback that writes pod statuses to the API server.
func (e *Embedded) NotifyPods(_ context.Context, callback func(*v1.Pod)) {
	e.sink.NotifyPods(callback)
}

// GetContainerLogs returns a container's log. A Tail of zero means all lines, because virtual-kubelet passes zero if it is unset.
func (e *Embedded) GetContainerLogs(ctx context.Context, namespace, pod, container string, o api.ContainerLogOpts) (io.ReadCloser, error) {
	return e.api.GetContainerLogs(ctx, namespace, pod, container, o)
}

// RunInContainer runs a command in a container. A nonzero exit code is returned as an ExitError of k8s.io/utils/exec.
func (e *Embedded) RunInContainer(ctx context.Context, namespace, pod, container string, command []string, streams api.AttachIO) error {
	return e.api.RunInContainer(ctx, namespace, pod, container, command, streams)
}

// AttachToContainer connects streams to a container's main process.
func (e *Embedded) AttachToContainer(ctx context.Context, namespace, pod, container string, streams api.AttachIO) error {
	return e.api.AttachToContainer(ctx, namespace, pod, container, streams)
}

// PortForward connects stream to a port of a pod, until the pod's end closes or ctx is canceled.
func (e *Embedded) PortForward(ctx context.Context, namespace, pod string, port int32, stream io.ReadWriteCloser) error {
	return e.api.PortForward(ctx, namespace, pod, port, stream)
}

// GetStatsSummary returns the kubelet's /stats/summary.
func (e *Embedded) GetStatsSummary(ctx context.Context) (*stats.Summary, error) {
	return e.api.GetStatsSummary(ctx)
}

// GetMetricsResource returns the kubelet's /metrics/resource.
func (e *Embedded) GetMetricsResource(ctx context.Context) ([]*dto.MetricFamily, error) {
	return e.api.GetMetricsResource(ctx)
}
