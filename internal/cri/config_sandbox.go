// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/node/util/sysctl"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Limits on the pod annotations copied to a sandbox, per value and in total. An API object may carry 256 KiB of annotations,
// but all sandboxes of a full node must fit in one list response. Runtimes and CNI plugins read only short annotations.
const (
	maxAnnotationBytes  = 4 << 10
	maxAnnotationsBytes = 16 << 10
)

// SandboxInput is the input to SandboxConfig.
type SandboxInput struct {
	Pod *v1.Pod
	// Attempt distinguishes successive sandboxes of one pod.
	Attempt  uint32
	Identity Identity
	// PodLogsDir is the host directory that contains every pod's log directory.
	PodLogsDir string
	// DNS is the result of DNSConfig, and Hostname is the result of SandboxHostname.
	DNS      *runtimeapi.DNSConfig
	Hostname string
	// CgroupParent is the pod's cgroup. If it is empty, the runtime chooses one.
	CgroupParent string
	// IDs is the UID and GID mapping of the pod's user namespace, or nil if the pod uses the host's.
	IDs *runtimeapi.IDMapping
}

// SandboxConfig returns the CRI config of a pod's sandbox. An error means that the pod is invalid or unsupported.
func SandboxConfig(in SandboxInput) (*runtimeapi.PodSandboxConfig, error) {
	pod := in.Pod
	if err := validatePodMetadata(pod); err != nil {
		return nil, err
	}
	security, err := sandboxSecurity(pod, in.IDs)
	if err != nil {
		return nil, err
	}
	return &runtimeapi.PodSandboxConfig{
		Metadata: &runtimeapi.PodSandboxMetadata{
			Name: pod.Name, Namespace: pod.Namespace, Uid: string(pod.UID), Attempt: in.Attempt,
		},
		Hostname:     in.Hostname,
		LogDirectory: LogDirectory(in.PodLogsDir, pod),
		DnsConfig:    in.DNS,
		PortMappings: portMappings(pod),
		Labels:       podLabels(pod, in.Identity, pod.Labels),
		Annotations:  podAnnotations(pod),
		Linux: &runtimeapi.LinuxPodSandboxConfig{
			CgroupParent:    in.CgroupParent,
			SecurityContext: security,
			Sysctls:         sysctls(pod),
			Overhead:        SandboxOverhead(pod),
			Resources:       podResources(pod),
		},
	}, nil
}

// validatePodMetadata checks the pod fields that every CRI object requires.
func validatePodMetadata(pod *v1.Pod) error {
	var errs []error
	for _, f := range []struct{ field, value string }{
		{"metadata.uid", string(pod.UID)}, {"metadata.name", pod.Name}, {"metadata.namespace", pod.Namespace},
	} {
		if f.value == "" {
			errs = append(errs, fmt.Errorf("pod %s is empty", f.field))
		}
	}
	return errors.Join(errs...)
}

// podLabels returns a copy of base with the kubelet's pod labels and the identity labels, which take precedence.
func podLabels(pod *v1.Pod, identity Identity, base map[string]string) map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, base)
	labels[LabelPodName] = pod.Name
	labels[LabelPodNamespace] = pod.Namespace
	labels[LabelPodUID] = string(pod.UID)
	maps.Copy(labels, identity.Labels())
	return labels
}

// podAnnotations returns the pod's annotations, shortest first, up to the size limits. A pod with a RuntimeClass is exempt from
// the limits, because its runtime may read long annotations such as a policy. kubectl's last-applied-configuration, a copy of
// the whole pod, is always dropped.
func podAnnotations(pod *v1.Pod) map[string]string {
	all := maps.Clone(pod.Annotations)
	delete(all, v1.LastAppliedConfigAnnotation)
	if pod.Spec.RuntimeClassName != nil {
		return all
	}
	keys := slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(all[a]), len(all[b])), cmp.Compare(a, b))
	})
	out := map[string]string{}
	size := 0
	for _, k := range keys {
		v := all[k]
		if size += len(k) + len(v); len(v) > maxAnnotationBytes || size > maxAnnotationsBytes {
			break
		}
		out[k] = v
	}
	return out
}

// portMappings lists the ports of all regular and sidecar containers. Ports without a hostPort map nothing, but are included
// because CNI plugins may read them.
func portMappings(pod *v1.Pod) []*runtimeapi.PortMapping {
	var out []*runtimeapi.PortMapping
	add := func(ports []v1.ContainerPort) {
		seen := map[string]bool{}
		for _, p := range ports {
			if key := portKey(p); !seen[key] {
				seen[key] = true
				protocol := runtimeapi.Protocol(runtimeapi.Protocol_value[string(p.Protocol)]) // the zero value is TCP
				out = append(out, &runtimeapi.PortMapping{
					Protocol: protocol, ContainerPort: p.ContainerPort, HostPort: p.HostPort, HostIp: p.HostIP,
				})
			}
		}
	}
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; isSidecar(pod, c) {
			add(c.Ports)
		}
	}
	for i := range pod.Spec.Containers {
		add(pod.Spec.Containers[i].Ports)
	}
	return out
}

// portKey identifies a port within a container: by name if it has one, otherwise by its remaining fields.
func portKey(p v1.ContainerPort) string {
	if p.Name != "" {
		return p.Name
	}
	family := "any"
	switch {
	case strings.Contains(p.HostIP, ":"):
		family = "v6"
	case p.HostIP != "":
		family = "v4"
	}
	return fmt.Sprintf("%s-%s-%s:%d:%d", family, p.Protocol, p.HostIP, p.ContainerPort, p.HostPort)
}

// sysctls returns the pod's sysctls with names in the dot-separated form that runtimes expect.
func sysctls(pod *v1.Pod) map[string]string {
	if pod.Spec.SecurityContext == nil || len(pod.Spec.SecurityContext.Sysctls) == 0 {
		return nil
	}
	out := map[string]string{}
	for _, s := range pod.Spec.SecurityContext.Sysctls {
		out[sysctl.NormalizeName(s.Name)] = s.Value
	}
	return out
}
