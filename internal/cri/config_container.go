// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ContainerInput is the input to ContainerConfig.
type ContainerInput struct {
	Pod       *v1.Pod
	Container *v1.Container
	// RestartCount distinguishes successive instances of one container. It becomes the CRI attempt.
	RestartCount int32
	// ImageRef is the runtime's image reference and Image is the image's status. Image may be nil, but runAsNonRoot can then
	// be verified only if runAsUser is set.
	ImageRef string
	Image    *runtimeapi.Image
	// Env, Command and Args have their variable references already expanded.
	Env     []*runtimeapi.KeyValue
	Command []string
	Args    []string
	Mounts  []*runtimeapi.Mount
	Devices []*runtimeapi.Device
	// TargetID is the optional container whose PID namespace this one joins. hostPID and shareProcessNamespace override it.
	TargetID string
	// Identity is the node that owns the container.
	Identity Identity
	// NodeMemoryBytes is the node's memory capacity, used to compute the OOM score and the swap limit.
	NodeMemoryBytes uint64
	// NodeCPUIDs is an exclusive upper bound on the node's CPU IDs.
	NodeCPUIDs int
	// CgroupVersion is the node's cgroup version. With cgroup v2, an OOM kill terminates all of a container's processes,
	// unless SingleProcessOOMKill is set.
	CgroupVersion        int
	SingleProcessOOMKill bool
	// HugePageSizes are the node's huge page sizes in bytes, in ascending order.
	HugePageSizes []int64
	// Swap is the node's swap capacity and swap behavior.
	Swap Swap
	// IDs is the UID and GID mapping of the pod's user namespace, or nil if the pod uses the host's.
	IDs *runtimeapi.IDMapping
	// ExitHook selects the config of the exit hook container, which runs Container's preStop hook after Container has exited.
	// That container has its own name and log file, and is labeled KindExitHook.
	ExitHook bool
	// SeccompDir is the host directory that Localhost seccomp profiles are relative to, or empty if there is none.
	SeccompDir string
	// VolumeGroups are the supplemental groups that the pod's volumes add.
	VolumeGroups []int64
}

// ContainerConfig returns the CRI config of a container. An error means that the pod is invalid or unsupported.
func ContainerConfig(in ContainerInput) (*runtimeapi.ContainerConfig, error) {
	if err := in.validate(); err != nil {
		return nil, err
	}
	security, err := containerSecurity(in)
	if err != nil {
		return nil, err
	}
	signal, err := stopSignal(in.Container)
	if err != nil {
		return nil, err
	}
	annotations, err := containerAnnotations(in)
	if err != nil {
		return nil, err
	}
	c, name, logPath := in.Container, in.Container.Name, ContainerLogPath(in.Container.Name, in.RestartCount)
	labels := podLabels(in.Pod, in.Identity, nil)
	if in.ExitHook {
		name, logPath = ExitHookName(c.Name), exitHookLogPath(c.Name)
		labels[LabelContainerKind] = KindExitHook
		annotations[AnnotationHookOf] = c.Name
	}
	labels[LabelContainerName] = name
	mounts := in.Mounts
	if in.IDs != nil {
		mounts = idMappedMounts(mounts, in.IDs)
	}
	return &runtimeapi.ContainerConfig{
		Metadata:    &runtimeapi.ContainerMetadata{Name: name, Attempt: uint32(in.RestartCount)}, //nolint:gosec // validate rejects negative counts
		Image:       &runtimeapi.ImageSpec{Image: in.ImageRef, UserSpecifiedImage: c.Image},
		Command:     in.Command,
		Args:        in.Args,
		WorkingDir:  c.WorkingDir,
		Envs:        in.Env,
		Mounts:      mounts,
		Devices:     in.Devices,
		Labels:      labels,
		Annotations: annotations,
		LogPath:     logPath,
		Stdin:       c.Stdin,
		StdinOnce:   c.StdinOnce,
		Tty:         c.TTY,
		StopSignal:  signal,
		Linux: &runtimeapi.LinuxContainerConfig{
			Resources:       containerResources(in),
			SecurityContext: security,
		},
	}, nil
}

// validate rejects input that the runtime would reject with a less helpful error.
func (in ContainerInput) validate() error {
	errs := []error{validatePodMetadata(in.Pod)}
	if in.Container.Name == "" {
		errs = append(errs, errors.New("container name is empty"))
	}
	if in.ImageRef == "" {
		errs = append(errs, fmt.Errorf("the image reference of container %q is empty", in.Container.Name))
	}
	if in.RestartCount < 0 {
		errs = append(errs, fmt.Errorf("the restart count of container %q is negative: %d", in.Container.Name, in.RestartCount))
	}
	for _, m := range in.Mounts {
		if m.GetContainerPath() == "" || (m.GetHostPath() == "" && m.GetImage() == nil) {
			errs = append(errs, fmt.Errorf("a mount of container %q is missing a path: host path %q, container path %q",
				in.Container.Name, m.GetHostPath(), m.GetContainerPath()))
		}
	}
	return errors.Join(errs...)
}

// containerAnnotations records what is needed to terminate the container once its pod is gone from the API. RestorePod and
// ContainerFacts read these annotations.
func containerAnnotations(in ContainerInput) (map[string]string, error) {
	c := in.Container
	out := map[string]string{
		AnnotationHash:                     ContainerHash(c),
		AnnotationRestartCount:             strconv.FormatInt(int64(in.RestartCount), 10),
		AnnotationTerminationMessagePath:   c.TerminationMessagePath,
		AnnotationTerminationMessagePolicy: string(c.TerminationMessagePolicy),
	}
	if grace := in.Pod.Spec.TerminationGracePeriodSeconds; grace != nil {
		out[AnnotationPodTerminationGrace] = strconv.FormatInt(*grace, 10)
	}
	if grace := in.Pod.DeletionGracePeriodSeconds; grace != nil {
		out[AnnotationPodDeletionGrace] = strconv.FormatInt(*grace, 10)
	}
	if c.Lifecycle != nil && c.Lifecycle.PreStop != nil {
		b, err := json.Marshal(c.Lifecycle.PreStop)
		if err != nil {
			return nil, fmt.Errorf("encoding lifecycle.preStop of container %q: %w", c.Name, err)
		}
		out[AnnotationPreStopHandler] = string(b)
	}
	if len(c.Ports) > 0 {
		b, err := json.Marshal(c.Ports)
		if err != nil {
			return nil, fmt.Errorf("encoding ports of container %q: %w", c.Name, err)
		}
		out[AnnotationContainerPorts] = string(b)
	}
	return out, nil
}
