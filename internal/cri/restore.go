// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	v1 "k8s.io/api/core/v1"
)

// RestorePod reconstructs a pod that is gone from the API from its containers' annotations. The result is enough to terminate
// the pod with its own grace period and preStop hooks, but not to run it. It has the pod's UID, name, namespace, grace periods,
// hostNetwork and containers (name, image, ports, preStop, termination message). Init containers appear as regular containers.
//
// The pod is usable even if an error is returned; the error lists the invalid annotations that were skipped.
func RestorePod(st *PodStatus) (*v1.Pod, error) {
	pod := &v1.Pod{UID: st.UID, Name: st.Name, Namespace: st.Namespace}
	if len(st.Sandboxes) > 0 {
		pod.Spec.HostNetwork = st.Sandboxes[0].HostNetwork
	}
	var errs []error
	seen := map[string]bool{}
	for i := range st.Containers {
		cs := &st.Containers[i]
		if seen[cs.Name] {
			continue
		}
		seen[cs.Name] = true
		c, err := restoreContainer(cs)
		errs = append(errs, err)
		pod.Spec.Containers = append(pod.Spec.Containers, c)

		grace, err := seconds(cs, AnnotationPodTerminationGrace)
		errs = append(errs, err)
		pod.Spec.TerminationGracePeriodSeconds = cmp.Or(pod.Spec.TerminationGracePeriodSeconds, grace)
		grace, err = seconds(cs, AnnotationPodDeletionGrace)
		errs = append(errs, err)
		pod.DeletionGracePeriodSeconds = cmp.Or(pod.DeletionGracePeriodSeconds, grace)
	}
	return pod, errors.Join(errs...)
}

func restoreContainer(cs *ContainerStatus) (v1.Container, error) {
	c := v1.Container{
		Name:                     cs.Name,
		Image:                    cs.Image,
		TerminationMessagePath:   cs.Annotations[AnnotationTerminationMessagePath],
		TerminationMessagePolicy: v1.TerminationMessagePolicy(cs.Annotations[AnnotationTerminationMessagePolicy]),
	}
	var preStop v1.LifecycleHandler
	found, preStopErr := decode(cs, AnnotationPreStopHandler, &preStop)
	if found {
		c.Lifecycle = &v1.Lifecycle{PreStop: &preStop}
	}
	var ports []v1.ContainerPort
	found, portsErr := decode(cs, AnnotationContainerPorts, &ports)
	if found {
		c.Ports = ports
	}
	return c, errors.Join(preStopErr, portsErr)
}

// decode unmarshals a JSON annotation. found is false if the annotation is missing or invalid.
func decode(cs *ContainerStatus, key string, into any) (found bool, err error) {
	text, ok := cs.Annotations[key]
	if !ok {
		return false, nil
	}
	if err := json.Unmarshal([]byte(text), into); err != nil {
		return false, fmt.Errorf("reading annotation %s of container %q: %w", key, cs.Name, err)
	}
	return true, nil
}

func seconds(cs *ContainerStatus, key string) (*int64, error) {
	text, ok := cs.Annotations[key]
	if !ok {
		return nil, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("reading annotation %s of container %q: %w", key, cs.Name, err)
	}
	if n < 0 {
		return nil, fmt.Errorf("reading annotation %s of container %q: %d is negative", key, cs.Name, n)
	}
	return &n, nil
}
