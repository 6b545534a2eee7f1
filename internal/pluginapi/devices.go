// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"context"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Unsupported explains why a pod that needs plugins cannot run on a host.
const Unsupported = "needs plugins: set --plugins"

// DeviceManager gives devices to containers. All methods are idempotent and safe for concurrent use, and the caller retries after an
// error. An Unavailable error means that the host did not respond, and is not shown to the pod's user.
type DeviceManager interface {
	// Prepare makes the pod's devices usable. It is called before the sandbox or any container is created. It returns at once for a
	// pod that requests no devices. A failure that the user must see is a *PodError.
	Prepare(ctx context.Context, pod *v1.Pod) error
	// Configure adds the container's devices to its config, before each creation of the container. An error is reported as
	// CreateContainerConfigError.
	Configure(ctx context.Context, pod *v1.Pod, container *v1.Container, config *runtimeapi.ContainerConfig) error
	// Health returns the container's allocatedResourcesStatus. It does not block. ok is false until the host has reported its state.
	Health(pod *v1.Pod, container *v1.Container) (statuses []v1.ResourceStatus, ok bool)
	// Release frees the devices of a pod whose containers have stopped and will not run again. It is called for every pod.
	Release(ctx context.Context, uid types.UID) error
	// Pods returns the pods that hold devices, so that garbage collection finds those that no longer exist. It does not block.
	Pods() []types.UID
}

// PodError is a failure that is recorded as a warning event of the pod.
type PodError struct {
	Reason, Message string
	// Fatal fails the pod. Otherwise the pod waits, and the operation is retried.
	Fatal bool
}

// Error returns the message.
func (e *PodError) Error() string { return e.Message }

// AddCDIDevices adds CDI devices to a container, each once.
func AddCDIDevices(config *runtimeapi.ContainerConfig, names ...string) {
	for _, name := range names {
		if !slices.ContainsFunc(config.GetCDIDevices(), func(d *runtimeapi.CDIDevice) bool { return d.GetName() == name }) {
			config.CDIDevices = append(config.CDIDevices, &runtimeapi.CDIDevice{Name: name})
		}
	}
}
