// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"cmp"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// SandboxFacts converts a CRI sandbox status. IPs lists the primary IP first, and is empty if any reported IP is invalid.
func SandboxFacts(s *runtimeapi.PodSandboxStatus) SandboxStatus {
	return SandboxStatus{
		ID:          s.GetId(),
		Attempt:     s.GetMetadata().GetAttempt(),
		Ready:       s.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY,
		CreatedAt:   hostTime(s.GetCreatedAt()),
		HostNetwork: s.GetLinux().GetNamespaces().GetOptions().GetNetwork() == runtimeapi.NamespaceMode_NODE,
		HasNetwork:  s.GetNetwork() != nil,
		IPs:         sandboxIPs(s.GetNetwork()),
	}
}

// ContainerFacts converts a CRI container status. SandboxID is left empty, because only ListContainers reports it.
func ContainerFacts(s *runtimeapi.ContainerStatus) ContainerStatus {
	return ContainerStatus{
		ID:                         s.GetId(),
		Name:                       s.GetMetadata().GetName(),
		State:                      StateOf(s.GetState()),
		RestartCount:               restartCount(s),
		Hash:                       s.GetAnnotations()[AnnotationHash],
		CreatedAt:                  hostTime(s.GetCreatedAt()),
		StartedAt:                  hostTime(s.GetStartedAt()),
		FinishedAt:                 hostTime(s.GetFinishedAt()),
		ExitCode:                   s.GetExitCode(),
		Reason:                     s.GetReason(),
		Message:                    s.GetMessage(),
		Image:                      cmp.Or(s.GetImage().GetUserSpecifiedImage(), s.GetImage().GetImage()),
		ImageID:                    cmp.Or(s.GetImageRef(), s.GetImageId()),
		ImageRef:                   cmp.Or(s.GetImageId(), s.GetImageRef()),
		LogPath:                    s.GetLogPath(),
		TerminationMessageHostPath: terminationMessageHostPath(s),
		RecursiveReadOnly:          recursiveReadOnly(s),
		Annotations:                maps.Clone(s.GetAnnotations()),
		HookOf:                     hookOf(s),
		User:                       linuxUser(s.GetUser().GetLinux()),
		Resources:                  reportedResources(s.GetResources().GetLinux()),
		StopSignal:                 signalName(s.GetStopSignal()),
	}
}

// StateOf converts a CRI container state.
func StateOf(s runtimeapi.ContainerState) ContainerState {
	switch s {
	case runtimeapi.ContainerState_CONTAINER_CREATED:
		return ContainerCreated
	case runtimeapi.ContainerState_CONTAINER_RUNNING:
		return ContainerRunning
	case runtimeapi.ContainerState_CONTAINER_EXITED:
		return ContainerExited
	default:
		return ContainerUnknown
	}
}

// AssemblePodStatus builds a PodStatus from sandbox and container statuses. It sorts both slices in place and retains them.
// The pod IPs are taken from the newest sandbox if that sandbox is ready.
func AssemblePodStatus(
	uid types.UID, name, namespace string, sandboxes []SandboxStatus, containers []ContainerStatus, observed time.Time,
) *PodStatus {
	slices.SortFunc(sandboxes, func(a, b SandboxStatus) int {
		return cmp.Or(cmp.Compare(b.Attempt, a.Attempt), b.CreatedAt.Compare(a.CreatedAt), cmp.Compare(b.ID, a.ID))
	})
	age := make(map[string]time.Time, len(containers))
	for i := range containers {
		age[containers[i].ID] = effectiveCreation(&containers[i], containers)
	}
	slices.SortFunc(containers, func(a, b ContainerStatus) int {
		return cmp.Or(age[b.ID].Compare(age[a.ID]), cmp.Compare(b.RestartCount, a.RestartCount), cmp.Compare(b.ID, a.ID))
	})
	status := &PodStatus{UID: uid, Name: name, Namespace: namespace, Sandboxes: sandboxes, ObservedAt: observed}
	status.Containers, status.ExitHooks = partition(containers)
	if ready := status.ReadySandbox(); ready != nil {
		status.IPs = slices.Clone(ready.IPs)
	}
	return status
}

// partition separates the pod's containers from its exit hook containers.
func partition(all []ContainerStatus) (containers, hooks []ContainerStatus) {
	containers = slices.DeleteFunc(slices.Clone(all), func(c ContainerStatus) bool { return c.HookOf != "" })
	if len(containers) == len(all) {
		return all, nil
	}
	return containers, slices.DeleteFunc(all, func(c ContainerStatus) bool { return c.HookOf == "" })
}

// effectiveCreation returns a container's creation time, adjusted to be later than that of instances with lower restart counts.
// The host's clock may have jumped back, and the runtime reports no creation time for a container that it failed to load.
func effectiveCreation(c *ContainerStatus, all []ContainerStatus) time.Time {
	created := c.CreatedAt
	for i := range all {
		other := &all[i]
		if other.Name == c.Name && other.RestartCount < c.RestartCount && !other.CreatedAt.Before(created) {
			created = other.CreatedAt.Add(time.Nanosecond)
		}
	}
	return created
}

// hostTime converts a CRI timestamp. Zero means unset and becomes the zero time.
func hostTime(nanoseconds int64) time.Time {
	if nanoseconds == 0 {
		return time.Time{}
	}
	return time.Unix(0, nanoseconds).UTC()
}

func sandboxIPs(n *runtimeapi.PodSandboxNetworkStatus) []string {
	if n.GetIp() == "" {
		return nil
	}
	addresses := []string{n.GetIp()}
	for _, ip := range n.GetAdditionalIps() {
		addresses = append(addresses, ip.GetIp())
	}
	for i, address := range addresses {
		ip, err := netip.ParseAddr(address)
		if err != nil || ip.Zone() != "" {
			return nil
		}
		addresses[i] = ip.Unmap().String()
	}
	return addresses
}

func restartCount(s *runtimeapi.ContainerStatus) int32 {
	n, err := strconv.ParseInt(s.GetAnnotations()[AnnotationRestartCount], 10, 32)
	if err != nil || n < 0 {
		return int32(min(s.GetMetadata().GetAttempt(), 1<<31-1))
	}
	return int32(n)
}

// hookOf returns the name of the container that an exit hook container belongs to, or "" for any other container.
func hookOf(s *runtimeapi.ContainerStatus) string {
	if s.GetLabels()[LabelContainerKind] != KindExitHook {
		return ""
	}
	return cmp.Or(s.GetAnnotations()[AnnotationHookOf], s.GetMetadata().GetName())
}

func terminationMessageHostPath(s *runtimeapi.ContainerStatus) string {
	inside := s.GetAnnotations()[AnnotationTerminationMessagePath]
	if inside == "" {
		return ""
	}
	for _, m := range s.GetMounts() {
		if path.Clean(m.GetContainerPath()) == path.Clean(inside) {
			return m.GetHostPath()
		}
	}
	return ""
}

func recursiveReadOnly(s *runtimeapi.ContainerStatus) []string {
	var out []string
	for _, m := range s.GetMounts() {
		if m.GetRecursiveReadOnly() {
			out = append(out, path.Clean(m.GetContainerPath()))
		}
	}
	return out
}

func linuxUser(u *runtimeapi.LinuxContainerUser) *v1.LinuxContainerUser {
	if u == nil {
		return nil
	}
	return &v1.LinuxContainerUser{UID: u.GetUid(), GID: u.GetGid(), SupplementalGroups: slices.Clone(u.GetSupplementalGroups())}
}
