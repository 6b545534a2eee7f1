// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// ContainerState is the state of a container as the runtime reports it.
type ContainerState int

// Container states. ContainerCreated means that the container was created but not successfully started. ContainerUnknown means
// that the runtime lost track of it.
const (
	ContainerUnknown ContainerState = iota
	ContainerCreated
	ContainerRunning
	ContainerExited
)

// String returns the state's name as used in logs.
func (s ContainerState) String() string {
	switch s {
	case ContainerCreated:
		return "created"
	case ContainerRunning:
		return "running"
	case ContainerExited:
		return "exited"
	default:
		return "unknown"
	}
}

// PodStatus is a complete snapshot of one pod in the runtime. Once published it is shared and must not be modified.
type PodStatus struct {
	UID       types.UID
	Name      string
	Namespace string
	// IPs are the newest sandbox's IPs while it is ready, primary first. The pod cache keeps them after the sandbox stops.
	IPs []string
	// Sandboxes are sorted newest first (by attempt, then creation time, then ID).
	Sandboxes []SandboxStatus
	// Containers holds every instance of the pod's containers, running or not, newest first.
	Containers []ContainerStatus
	// ExitHooks holds the exit hook containers (see KindExitHook), newest first. They never count toward the pod's API status.
	ExitHooks []ContainerStatus
	// ObservedAt is the local time just before the snapshot's first RPC.
	ObservedAt time.Time
}

// SandboxStatus is the status of one sandbox as reported by the runtime.
type SandboxStatus struct {
	ID        string
	Attempt   uint32
	Ready     bool
	CreatedAt time.Time
	// HostNetwork is true if the sandbox shares the host's network namespace.
	HostNetwork bool
	// HasNetwork is true if the runtime reported a network status, even an empty one.
	HasNetwork bool
	IPs        []string
}

// ContainerStatus is the runtime's status of one container instance. Times come from the host's clock and are zero until set.
type ContainerStatus struct {
	ID        string
	Name      string
	SandboxID string
	State     ContainerState
	// RestartCount comes from AnnotationRestartCount, or from the CRI attempt if the annotation is missing.
	RestartCount int32
	// Hash is the ContainerHash that the container was created with, or empty if the annotation is missing.
	Hash       string
	CreatedAt  time.Time
	StartedAt  time.Time
	FinishedAt time.Time
	ExitCode   int32
	Reason     string
	Message    string
	// Image is the image name from the pod spec. ImageID is the runtime's reference, a repository digest if one exists.
	Image   string
	ImageID string
	// ImageRef identifies the image for creating another container from it, even if its tag has moved since.
	ImageRef string
	// LogPath is the absolute path of the log file on the host.
	LogPath string
	// TerminationMessageHostPath is the host path of the file mounted at terminationMessagePath, or empty if there is none.
	TerminationMessageHostPath string
	// TerminationMessageFile is the end of that file, if it was read together with the status of an exited container.
	TerminationMessageFile *string
	// RecursiveReadOnly lists the container paths of recursively read-only mounts.
	RecursiveReadOnly []string
	Annotations       map[string]string
	// HookOf is set only for an exit hook container, and names the container whose preStop hook it runs.
	HookOf string
	// Interrupted is true if the container was stopped before it completed and must be reported as killed. The node sets it;
	// the runtime does not.
	Interrupted bool
	// User is the effective user, or nil if the runtime does not report it.
	User *v1.LinuxContainerUser
	// Resources are the resources in effect, or nil if the runtime does not report them.
	Resources *LinuxResources
	// StopSignal is the API name of the container's stop signal, or empty if the runtime does not report it.
	StopSignal string
}

// ExitKilled is the exit code after SIGKILL. ReasonOOMKilled is the runtime's reason if the OOM killer sent the signal.
const (
	ExitKilled      = 137
	ReasonOOMKilled = "OOMKilled"
)

// WasKilled reports whether the container died of a SIGKILL that is attributed to neither the OOM killer nor the node.
func (c *ContainerStatus) WasKilled() bool {
	return c.State == ContainerExited && c.ExitCode == ExitKilled && c.Reason != ReasonOOMKilled && !c.Interrupted
}

// StoppedByShutdown reports whether the container exited because its machine was powered off or rebooted.
func (c *ContainerStatus) StoppedByShutdown() bool {
	return c.Annotations[AnnotationStoppedByShutdown] == "true"
}

// MayRun reports whether the container may be running, that is, its state is running or unknown.
func (c *ContainerStatus) MayRun() bool {
	return c.State == ContainerRunning || c.State == ContainerUnknown
}

// Newest returns the newest instance of the named container, or nil. The result must not be modified.
func (p *PodStatus) Newest(name string) *ContainerStatus {
	if p == nil {
		return nil
	}
	for i := range p.Containers {
		if p.Containers[i].Name == name {
			return &p.Containers[i]
		}
	}
	return nil
}

// Running returns the running containers, newest first. They must not be modified.
func (p *PodStatus) Running() []*ContainerStatus {
	if p == nil {
		return nil
	}
	var out []*ContainerStatus
	for i := range p.Containers {
		if p.Containers[i].State == ContainerRunning {
			out = append(out, &p.Containers[i])
		}
	}
	return out
}

// ExitHook returns the exit hook container of the named container, or nil. The result must not be modified.
func (p *PodStatus) ExitHook(name string) *ContainerStatus {
	if p == nil {
		return nil
	}
	for i := range p.ExitHooks {
		if p.ExitHooks[i].HookOf == name {
			return &p.ExitHooks[i]
		}
	}
	return nil
}

// ReadySandbox returns the newest sandbox if it is ready, else nil.
func (p *PodStatus) ReadySandbox() *SandboxStatus {
	if p == nil || len(p.Sandboxes) == 0 || !p.Sandboxes[0].Ready {
		return nil
	}
	return &p.Sandboxes[0]
}

// RuntimeName is the scheme of container IDs in pod statuses and of the Node's containerRuntimeVersion.
const RuntimeName = "containerd"

// APIContainerID formats a container ID for a pod status.
func APIContainerID(id string) string { return RuntimeName + "://" + id }
