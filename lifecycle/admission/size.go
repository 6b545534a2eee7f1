// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// ReasonTooLarge is the rejection reason for a pod that would take too much of the node process's memory. The rejection is final.
const ReasonTooLarge = "PodTooLarge"

// Limits on a pod's weight, which estimates its memory in the node process.
const (
	// Up to smallPodBytes, a pod is admitted whatever the others weigh.
	smallPodBytes = 512 << 10
	maxPodBytes   = 16 << 20
)

// The message in the status of a trimmed pod begins with rejectedPrefix and weightFormat, from which a later process reads the weight.
const (
	rejectedPrefix = "Pod was rejected: "
	weightFormat   = "the pod counts as at least %d KiB"
)

// The parts of a pod's weight.
const (
	// specFactor covers decoding, and the copies of the pod.
	specFactor = 4
	// listedFactor applies to what the runtime repeats in its lists. One list above cri.MaxMessageBytes would hide all pods.
	listedFactor   = 16
	containerBytes = 32 << 10
	referenceBytes = 1 << 10
	// entryBytes applies to each entry of a list or map, whose encoding may have only two bytes.
	entryBytes = 100
)

// weight is one part of a pod's weight.
type weight struct {
	field string
	bytes int
}

// checkSize rejects a pod that is too large by itself, and lets one wait that does not fit beside the other large pods.
func checkSize(pod *v1.Pod, facts Facts) *Rejection {
	if RejectedForSize(pod) { // Trim has removed the evidence
		return &Rejection{Reason: ReasonTooLarge, Field: "spec", Message: strings.TrimPrefix(pod.Status.Message, rejectedPrefix)}
	}
	total, heaviest := weigh(pod)
	if total <= smallPodBytes {
		return nil
	}
	prefix := fmt.Sprintf(weightFormat+", mostly for %s, and ", total>>10, heaviest)
	if total > maxPodBytes {
		problem := fmt.Sprintf("the limit is %d MiB: make the pod smaller, or split it", maxPodBytes>>20)
		return &Rejection{Reason: ReasonTooLarge, Field: "spec", Message: prefix + problem}
	}
	if limit := roomTakenBy(others(pod, facts)).exceededBy(pod.Namespace, total); limit != "" {
		return &Rejection{Reason: ReasonNoRoom, Waits: true, Message: prefix + limit + ": it starts when one of them ends"}
	}
	return nil
}

// weigh returns a pod's weight, and the fields that contribute the most.
func weigh(pod *v1.Pod) (total int, heaviest string) {
	containers := len(pod.Spec.InitContainers) + len(pod.Spec.Containers) + len(pod.Spec.EphemeralContainers)
	most := 0
	for _, part := range []weight{
		{"the size of its spec and metadata", specFactor * pod.Size()},
		{"the entries of its lists and maps", entryBytes * countEntries(reflect.ValueOf(pod))},
		{"its containers", containerBytes * containers},
		{"its volumes, imagePullSecrets, envFrom and valueFrom", referenceBytes * countReferences(pod)},
		{"its labels, annotations, ports, preStop hooks and terminationMessagePaths", listedFactor * listedBytes(pod)},
		{"the expanded commands of its probes", specFactor * probeBytes(pod)},
	} {
		total += part.bytes
		if part.bytes > most {
			most, heaviest = part.bytes, part.field
		}
	}
	return total, heaviest
}

// countEntries counts the entries of all lists and maps in a value.
func countEntries(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Pointer:
		return countEntries(v.Elem())
	case reflect.Map:
		return v.Len()
	case reflect.Slice:
		for i := range v.Len() {
			n += 1 + countEntries(v.Index(i))
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanInterface() { // a timestamp's unexported fields lead to the time zone's tables
				n += countEntries(field)
			}
		}
	default:
	}
	return n
}

// countReferences counts the fields for which the node may hold a token, a key or the state of an object.
func countReferences(pod *v1.Pod) int {
	n := len(pod.Spec.Volumes) + len(pod.Spec.ImagePullSecrets)
	for i := range pod.Spec.Volumes {
		if projected := pod.Spec.Volumes[i].Projected; projected != nil {
			n += len(projected.Sources)
		}
	}
	for _, c := range podrules.Containers(pod) {
		n += len(c.EnvFrom)
		for i := range c.Env {
			if c.Env[i].ValueFrom != nil {
				n++
			}
		}
	}
	return n
}

// listedBytes returns the size of the labels and annotations that package cri gives the pod's sandbox and containers without a limit.
func listedBytes(pod *v1.Pod) (n int) {
	for key, value := range pod.Labels {
		n += len(key) + len(value)
	}
	for key, value := range pod.Annotations {
		if pod.Spec.RuntimeClassName != nil && key != v1.LastAppliedConfigAnnotation {
			n += len(key) + len(value)
		}
	}
	for _, c := range podrules.Containers(pod) {
		listed := []any{c.TerminationMessagePath, c.Ports}
		if c.Lifecycle != nil {
			listed = append(listed, c.Lifecycle.PreStop)
		}
		encoded, _ := json.Marshal(listed) // an API type has an encoding
		n += len(encoded)
	}
	return n
}

// probeBytes returns the size of the exec probes' commands, which the node and the host keep. It stops counting beyond maxPodBytes.
func probeBytes(pod *v1.Pod) int {
	meter := budget.Limit{Bytes: maxPodBytes / specFactor, Err: podenv.Limit.Err}.Meter()
	for _, c := range podrules.Containers(pod) {
		for _, probe := range []*v1.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
			if probe != nil && probe.Exec != nil {
				_, _ = podenv.ProbeCommand(meter, c, probe.Exec) // the meter has the result
			}
		}
	}
	return meter.Used()
}

// Trim removes the labels and most of the spec from a pod whose status has ReasonTooLarge or ReasonNoRoom. The node would otherwise hold
// any number of such pods until they are deleted.
func Trim(pod *v1.Pod) {
	if !RejectedForSize(pod) && !AwaitsRoom(pod) || len(pod.Spec.Containers) == 0 {
		return
	}
	first := v1.Container{Name: pod.Spec.Containers[0].Name} // readers rely on the API's rule that a pod has a container
	pod.Labels = nil
	pod.Spec = v1.PodSpec{NodeName: pod.Spec.NodeName, RestartPolicy: pod.Spec.RestartPolicy, Containers: []v1.Container{first}}
}

// RejectedForSize reports whether the pod's status is that of a rejection with ReasonTooLarge, so that Trim applies to it.
func RejectedForSize(pod *v1.Pod) bool { return heldFor(pod, ReasonTooLarge) }

func heldFor(pod *v1.Pod, reason string) bool {
	return pod.Status.Reason == reason && len(pod.Status.InitContainerStatuses)+len(pod.Status.ContainerStatuses) == 0
}
