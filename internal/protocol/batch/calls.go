// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// StartWithin is the longest creation of a container that its start still follows in one batch. After a slower one, the engine checks
// again that the pod is wanted.
const StartWithin = time.Second

// Calls are the batches for the pod with a UID. A method returns the error of its first call, as the method of cri.Client does. An
// Inspection is nil if the host has made none, or if it has failed.
type Calls interface {
	// RunSandboxAndInspect creates and starts a sandbox, and reads its status.
	RunSandboxAndInspect(ctx context.Context, uid types.UID, cfg *runtimeapi.PodSandboxConfig, handler string) (Sandbox, error)
	// CreateAndStart creates a container, writes the hosts file, starts the container and inspects the pod. It omits the start if the
	// write fails, or if StartWithin has passed.
	CreateAndStart(ctx context.Context, uid types.UID, c Creation) (Created, error)
	// StartAndInspect starts a created container.
	StartAndInspect(ctx context.Context, uid types.UID, containerID string) (*Inspection, error)
	// StopSandboxAndInspect stops a sandbox. A missing one is not an error.
	StopSandboxAndInspect(ctx context.Context, uid types.UID, sandboxID string) (*Inspection, error)
	// ListSandboxesAndInspect lists the pod's sandboxes.
	ListSandboxesAndInspect(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, *Inspection, error)
}

// Sandbox is the result of RunSandboxAndInspect.
type Sandbox struct {
	ID string
	// Status is nil if the host has not read it.
	Status *runtimeapi.PodSandboxStatus
}

// Creation describes a container to create.
type Creation struct {
	SandboxID string
	Sandbox   *runtimeapi.PodSandboxConfig
	Container *runtimeapi.ContainerConfig
	// HostsFile, if not empty, is the content that the pod's hosts file needs before the container starts.
	HostsFile []byte
}

// Created is the result of CreateAndStart.
type Created struct {
	ID string
	// StartCalled is true if the host has written the hosts file and called StartContainer, with the result StartErr. Otherwise the
	// caller must do both.
	StartCalled bool
	StartErr    error
	// Inspection follows a successful start.
	Inspection *Inspection
}

// Inspection is the state of a pod after a call.
type Inspection struct {
	UID types.UID
	// Sent is a reading of the caller's clock from before the call.
	Sent time.Time
	*Pod
}
