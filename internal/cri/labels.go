// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

// Label and annotation keys that the kubelet sets on CRI objects. After a restart, the node rebuilds its pod workers from them
// and from the API. Using the kubelet's keys keeps log shippers, monitoring agents and crictl working.
const (
	LabelPodName       = "io.kubernetes.pod.name"
	LabelPodNamespace  = "io.kubernetes.pod.namespace"
	LabelPodUID        = "io.kubernetes.pod.uid"
	LabelContainerName = "io.kubernetes.container.name"

	AnnotationHash                     = "io.kubernetes.container.hash"
	AnnotationRestartCount             = "io.kubernetes.container.restartCount"
	AnnotationTerminationMessagePath   = "io.kubernetes.container.terminationMessagePath"
	AnnotationTerminationMessagePolicy = "io.kubernetes.container.terminationMessagePolicy"
	AnnotationPreStopHandler           = "io.kubernetes.container.preStopHandler"
	AnnotationContainerPorts           = "io.kubernetes.container.ports"
	AnnotationPodTerminationGrace      = "io.kubernetes.pod.terminationGracePeriod"
	AnnotationPodDeletionGrace         = "io.kubernetes.pod.deletionGracePeriod"
)

// Labels that identify the owner of a CRI object. A node never touches objects whose values differ from its own.
const (
	LabelCluster = "tombolo.dev/cluster"
	LabelNode    = "tombolo.dev/node"
)

// IsLabelled reports whether labels mark a CRI object as created by any Tombolo node.
func IsLabelled(labels map[string]string) bool {
	return labels[LabelCluster] != "" && labels[LabelNode] != ""
}

// LabelContainerKind marks containers that are not in the pod spec.
const (
	LabelContainerKind = "tombolo.dev/container-kind"
	// KindExitHook marks a container that runs the preStop hook of a container that exited on its own, named by AnnotationHookOf.
	KindExitHook = "exit-hook"

	AnnotationHookOf = "tombolo.dev/hook-of"
)

// AnnotationStoppedByShutdown is not stored in the runtime. The host adds it to the status of a container that it has stopped because the
// machine was shutting down.
const AnnotationStoppedByShutdown = "tombolo.dev/stopped-by-shutdown"

// Identity is the owner of CRI objects: one node of one cluster. It is set as labels on every sandbox and container, and is the
// label selector of the Client's List methods.
type Identity struct {
	// Cluster is a stable identifier of the cluster (by default the UID of the Service default/kubernetes).
	Cluster string
	// Node is the name of the Kubernetes node.
	Node string
}

// Labels returns the identity labels in a new map.
func (i Identity) Labels() map[string]string {
	return map[string]string{LabelCluster: i.Cluster, LabelNode: i.Node}
}
