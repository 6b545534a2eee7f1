// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Pod holds all sandboxes and containers of a pod. Each status has the index of its list entry.
type Pod struct {
	Sandboxes         []*runtimeapi.PodSandbox
	SandboxStatuses   []*runtimeapi.PodSandboxStatus
	Containers        []*runtimeapi.Container
	ContainerStatuses []*runtimeapi.ContainerStatus
	// Messages has the termination message files that were read with the statuses, by container ID.
	Messages map[string][]byte
}

// MessageBytes is the kubelet's limit for a termination message file.
const MessageBytes = 4096

// ReadTail returns the last bytes of a file on the host.
type ReadTail func(ctx context.Context, path string, limit int64) ([]byte, error)

// ReadMessages fills in Messages for the exited containers. It omits a file that it cannot read, which the engine then reads itself. It
// returns when ctx is done, even if a stalled disk blocks a read.
func (p *Pod) ReadMessages(ctx context.Context, readTail ReadTail) {
	read := make(chan map[string][]byte, 1)
	go func() { read <- p.readMessages(ctx, readTail) }()
	select {
	case p.Messages = <-read:
	case <-ctx.Done():
	}
}

func (p *Pod) readMessages(ctx context.Context, readTail ReadTail) map[string][]byte {
	messages := map[string][]byte{}
	for _, status := range p.ContainerStatuses {
		container := cri.ContainerFacts(status)
		if container.State != cri.ContainerExited || container.TerminationMessageHostPath == "" {
			continue
		}
		if text, err := readTail(ctx, container.TerminationMessageHostPath, MessageBytes); err == nil || errdefs.IsNotFound(err) {
			messages[container.ID] = text
		}
	}
	return messages
}

// Inspect lists the objects that match labels and fetches their statuses. It never returns a partial result.
func Inspect(ctx context.Context, runtime *cri.Client, labels map[string]string) (pod *Pod, err error) {
	pod = &Pod{}
	if pod.Sandboxes, err = runtime.SelectSandboxes(ctx, labels); err != nil {
		return nil, err
	}
	if pod.Containers, err = runtime.SelectContainers(ctx, labels); err != nil {
		return nil, err
	}
	for _, sandbox := range pod.Sandboxes {
		status, err := runtime.SandboxStatus(ctx, sandbox.GetId())
		if err != nil {
			return nil, err
		}
		pod.SandboxStatuses = append(pod.SandboxStatuses, status)
	}
	for _, container := range pod.Containers {
		status, err := runtime.ContainerStatus(ctx, container.GetId())
		if err != nil {
			return nil, err
		}
		pod.ContainerStatuses = append(pod.ContainerStatuses, status)
	}
	return pod, nil
}
