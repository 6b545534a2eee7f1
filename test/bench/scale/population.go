// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// The shape of the cluster of -cluster-pods. Each workload has a Service.
const (
	podsPerNamespace     = 300
	podsPerWorker        = 30
	replicas             = 10
	policiesPerNamespace = 5
	statefulSetEvery     = 10
	// managedFieldsSize brings a running pod to 7.8 kB.
	managedFieldsSize = 5500
	imagesPerWorker   = 25
	serviceCIDR       = "100.80.0.0/16"

	nameLabel    = "app.kubernetes.io/name"
	managerLabel = "app.kubernetes.io/managed-by"
	manager      = "Helm"
)

// A population is the objects of a cluster in which nothing runs. Nothing connects to its addresses.
type population struct {
	pods     int
	podCIDRs bool
	created  metav1.Time
}

func (p population) workers() int   { return p.pods / podsPerWorker }
func (p population) workloads() int { return p.pods / replicas }

func (p population) String() string {
	if p.podCIDRs {
		return fmt.Sprintf("%d pods with pod CIDRs", p.pods)
	}
	return fmt.Sprintf("%d pods without pod CIDRs", p.pods)
}

func workerName(i int) string { return fmt.Sprintf("worker-%d", i) }

func appName(workload int) string { return fmt.Sprintf("checkout-%d", workload) }

func namespaceOf(workload int) string {
	return fmt.Sprintf("team-%d", workload*replicas/podsPerNamespace)
}

// workerAddress returns the nth address of a worker's /24 in 100.96.0.0/11.
func workerAddress(worker, n int) string {
	return netip.AddrFrom4([4]byte{100, 96 + byte(worker>>8), byte(worker), byte(n)}).String() //nolint:gosec // the bytes of worker
}

func clusterIP(workload int) string {
	return netip.AddrFrom4([4]byte{100, 80, byte(1 + workload>>7), byte(1 + workload&127)}).String() //nolint:gosec // the bytes of workload
}

// place returns the worker and the address of the ith pod. A workload's pods are on different workers, and a worker's addresses are not
// adjacent.
func (p population) place(i int) (worker int, address string) {
	const stride, addresses = 37, 250
	worker = (i + i/p.workloads()) % p.workers()
	return worker, workerAddress(worker, 2+i/p.workers()*stride%addresses)
}

func (p population) meta(kind, namespace, name string, i int) metav1.ObjectMeta {
	uid := types.UID(fmt.Sprintf("%08x-0000-4000-8000-%012x", kind[:4], i))
	return metav1.ObjectMeta{Namespace: namespace, Name: name, UID: uid, CreationTimestamp: p.created}
}

// A stage is a state in the life of a pod. Each one is an update of the pod.
type stage int

const (
	unscheduled stage = iota
	bound
	running
	ready
	terminating
	stopped
	removed
	stages
)

// podMeta identifies the ith pod. Those from p.pods on replace the earlier ones.
func (p population) podMeta(i int) metav1.ObjectMeta {
	workload := i % p.workloads()
	return p.meta("pods", namespaceOf(workload), fmt.Sprintf("%s-%010x-%d", appName(workload), workload, i), i)
}

func (p population) pod(i int, at stage) *v1.Pod {
	workload := i % p.workloads()
	app := appName(workload)
	pod := &v1.Pod{ObjectMeta: p.podMeta(i), Status: v1.PodStatus{Phase: v1.PodPending}}
	fields := &metav1.FieldsV1{}
	_ = fields.UnmarshalJSON(fmt.Appendf(nil, `{"f:%0*d":{}}`, managedFieldsSize, i)) // it only copies
	pod.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubelet", FieldsV1: fields}}
	pod.Labels = map[string]string{
		nameLabel:                    app,
		managerLabel:                 manager,
		"app.kubernetes.io/instance": app + "-production",
		"app.kubernetes.io/version":  "1.24.3",
		"pod-template-hash":          fmt.Sprintf("%010x", workload),
	}
	if workload%statefulSetEvery == 0 {
		pod.Labels["statefulset.kubernetes.io/pod-name"] = pod.Name
	}
	for _, name := range []string{"app", "proxy"} {
		container := v1.Container{Name: name, Image: "registry.example.com/" + app}
		container.Ports = []v1.ContainerPort{{Name: name, ContainerPort: 8080}}
		for n := range 10 {
			container.Env = append(container.Env, v1.EnvVar{Name: fmt.Sprint("UPSTREAM_ADDRESS_", n), Value: strings.Repeat("x", 50)})
		}
		pod.Spec.Containers = append(pod.Spec.Containers, container)
	}
	worker, address := p.place(i)
	if at >= bound {
		pod.Spec.NodeName = workerName(worker)
	}
	if at >= running {
		pod.Status = runningStatus(pod, address, at == ready || at == terminating)
	}
	if at >= terminating {
		pod.DeletionTimestamp = &p.created
	}
	if at >= stopped {
		pod.Status.Phase = v1.PodSucceeded
	}
	return pod
}

// runningStatus returns the status of a pod whose containers run.
func runningStatus(pod *v1.Pod, address string, isReady bool) v1.PodStatus {
	condition := v1.PodCondition{Type: v1.PodReady, Status: v1.ConditionFalse, LastTransitionTime: metav1.Now()}
	if isReady {
		condition.Status = v1.ConditionTrue
	}
	status := v1.PodStatus{Phase: v1.PodRunning, PodIP: address, PodIPs: []v1.PodIP{{IP: address}}}
	status.Conditions = []v1.PodCondition{condition}
	for _, c := range pod.Spec.Containers {
		state := v1.ContainerState{Running: &v1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}}
		container := v1.ContainerStatus{Name: c.Name, Image: c.Image, Ready: isReady, State: state}
		status.ContainerStatuses = append(status.ContainerStatuses, container)
	}
	return status
}

func (p population) endpoint(i int, at stage) discoveryv1.Endpoint {
	meta := p.podMeta(i)
	worker, address := p.place(i)
	return discoveryv1.Endpoint{
		Addresses: []string{address},
		NodeName:  ptr.To(workerName(worker)),
		Zone:      ptr.To("region-1a"),
		TargetRef: &v1.ObjectReference{Kind: "Pod", Namespace: meta.Namespace, Name: meta.Name, UID: meta.UID},
		Conditions: discoveryv1.EndpointConditions{
			Ready:       ptr.To(at == ready),
			Serving:     ptr.To(at >= ready),
			Terminating: ptr.To(at > ready),
		},
	}
}

// slice returns the EndpointSlice of the workload of the pod oldest, when the replacement of that pod has reached a stage. The stages up
// to ready are those of the new pod, and the later ones those of the old pod.
func (p population) slice(oldest int, at stage) *discoveryv1.EndpointSlice {
	workload := oldest % p.workloads()
	slice := &discoveryv1.EndpointSlice{
		ObjectMeta:  p.meta("slices", namespaceOf(workload), appName(workload), workload),
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Name: ptr.To("http"), Port: ptr.To[int32](8080), Protocol: ptr.To(v1.ProtocolTCP)}},
	}
	slice.Labels = map[string]string{
		discoveryv1.LabelServiceName: slice.Name,
		discoveryv1.LabelManagedBy:   "endpointslice-controller.k8s.io",
	}
	if at < stopped {
		slice.Endpoints = append(slice.Endpoints, p.endpoint(oldest, max(at, ready)))
	}
	for n := 1; n < replicas; n++ {
		slice.Endpoints = append(slice.Endpoints, p.endpoint(oldest+n*p.workloads(), ready))
	}
	if at >= running {
		slice.Endpoints = append(slice.Endpoints, p.endpoint(oldest+p.pods, min(at, ready)))
	}
	return slice
}

func (p population) service(workload int) *v1.Service {
	return &v1.Service{
		ObjectMeta: p.meta("services", namespaceOf(workload), appName(workload), workload),
		Spec: v1.ServiceSpec{
			Selector:       map[string]string{nameLabel: appName(workload)},
			ClusterIP:      clusterIP(workload),
			ClusterIPs:     []string{clusterIP(workload)},
			IPFamilies:     []v1.IPFamily{v1.IPv4Protocol},
			IPFamilyPolicy: ptr.To(v1.IPFamilyPolicySingleStack),
			Ports:          []v1.ServicePort{{Name: "http", Port: 80, TargetPort: intstr.FromString("app")}},
		},
	}
}

// allocation returns the record of a Service's ClusterIP, which the API server would otherwise repair.
func (p population) allocation(workload int) *networkingv1.IPAddress {
	parent := &networkingv1.ParentReference{Resource: "services", Namespace: namespaceOf(workload), Name: appName(workload)}
	address := &networkingv1.IPAddress{ObjectMeta: p.meta("addresses", "", clusterIP(workload), workload)}
	address.Spec.ParentRef = parent
	address.Labels = map[string]string{networkingv1.LabelIPAddressFamily: "IPv4", networkingv1.LabelManagedBy: "ipallocator.k8s.io"}
	return address
}

func (p population) namespace(workload int) *v1.Namespace {
	namespace := &v1.Namespace{ObjectMeta: p.meta("namespaces", "", namespaceOf(workload), workload)}
	namespace.Labels = map[string]string{v1.LabelMetadataName: namespace.Name}
	return namespace
}

// policy admits a workload's own namespace, and a client in any namespace.
func (p population) policy(workload int) *networkingv1.NetworkPolicy {
	client := appName((workload + podsPerNamespace/replicas) % p.workloads())
	peers := []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{}},
		{NamespaceSelector: &metav1.LabelSelector{}, PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{nameLabel: client}}},
	}
	return &networkingv1.NetworkPolicy{
		ObjectMeta: p.meta("policies", namespaceOf(workload), appName(workload), workload),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{nameLabel: appName(workload)}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: peers}},
		},
	}
}

// node returns a worker as of a status report. Its taint keeps the failover controller from moving a replica there.
func (p population) node(worker int, reported time.Time) *v1.Node {
	node := &v1.Node{ObjectMeta: p.meta("nodes", "", workerName(worker), worker)}
	node.Labels = map[string]string{v1.LabelHostname: node.Name, v1.LabelOSStable: "linux", v1.LabelTopologyZone: "region-1a"}
	node.Spec.Taints = []v1.Taint{{Key: "example.com/simulated", Effect: v1.TaintEffectNoSchedule}}
	if p.podCIDRs {
		node.Spec.PodCIDR = workerAddress(worker, 0) + "/24"
		node.Spec.PodCIDRs = []string{node.Spec.PodCIDR}
	}
	node.Status = readyStatus(endpointAddress(worker+1), reported)
	for i := range imagesPerWorker {
		repository := "registry.example.com/" + appName(worker+i)
		names := []string{fmt.Sprintf("%s@sha256:%064x", repository, i), repository + ":1.24.3"}
		node.Status.Images = append(node.Status.Images, v1.ContainerImage{Names: names, SizeBytes: 100 << 20})
	}
	return node
}

// readyStatus returns the status of a Node that has room for any pool.
func readyStatus(address string, reported time.Time) v1.NodeStatus {
	room := v1.ResourceList{
		v1.ResourceCPU:    resource.MustParse("64"),
		v1.ResourceMemory: resource.MustParse("256Gi"),
		v1.ResourcePods:   resource.MustParse("250"),
	}
	return v1.NodeStatus{
		Capacity:    room,
		Allocatable: room,
		Addresses:   []v1.NodeAddress{{Type: v1.NodeInternalIP, Address: address}},
		Conditions:  []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue, LastHeartbeatTime: metav1.NewTime(reported)}},
	}
}
