// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/tombolo-dev/tombolo/test/fleet"
)

// The shape of the cluster of -cluster-pods.
const (
	namespaces       = 100
	policyNamespaces = 5
	podsPerWorker    = 50
	replicas         = 10
	statefulSetEvery = 10
)

func (b *bench) workers() int { return b.clusterPods / podsPerWorker }

func workerName(i int) string { return fmt.Sprintf("worker-%d", i) }

func namespaceName(i int) string { return fmt.Sprintf("team-%d", i%namespaces) }

// workerAddress returns the nth address of a worker's /24 in 100.96.0.0/11. Nothing connects to it.
func workerAddress(worker, n int) string {
	return netip.AddrFrom4([4]byte{100, 96 + byte(worker>>8), byte(worker), byte(n)}).String() //nolint:gosec // the bytes of worker
}

// clusterPod returns the ith pod. Those from clusterPods on replace the earlier ones.
func (b *bench) clusterPod(i int) *v1.Pod {
	workload, worker := i/replicas, i%b.workers()
	app, ip := fmt.Sprintf("checkout-%d", workload), workerAddress(worker, 2+i/b.workers()%250)
	fields := &metav1.FieldsV1{}
	_ = fields.UnmarshalJSON(fmt.Appendf(nil, `{"f:%04000d":{}}`, i)) // it only copies
	pod := &v1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace:         namespaceName(workload),
			Name:              fmt.Sprintf("%s-%d", app, i),
			UID:               uuid.NewUUID(),
			CreationTimestamp: metav1.Now(),
			ManagedFields:     []metav1.ManagedFieldsEntry{{Manager: "kubelet", FieldsV1: fields}},
			Labels: map[string]string{
				"app.kubernetes.io/name":       app,
				"app.kubernetes.io/instance":   app + "-production",
				"app.kubernetes.io/version":    "1.24.3",
				"app.kubernetes.io/managed-by": "Helm",
				"pod-template-hash":            fmt.Sprintf("%010x", workload),
			},
		},
		Spec:   v1.PodSpec{NodeName: workerName(worker)},
		Status: v1.PodStatus{Phase: v1.PodRunning, PodIP: ip, PodIPs: []v1.PodIP{{IP: ip}}},
	}
	if workload%statefulSetEvery == 0 {
		pod.Labels["statefulset.kubernetes.io/pod-name"] = pod.Name
	}
	for _, name := range []string{"app", "proxy"} {
		container := v1.Container{Name: name, Image: "registry.example.com/" + app, Ports: []v1.ContainerPort{{Name: name, ContainerPort: 8080}}}
		for n := range 10 {
			container.Env = append(container.Env, v1.EnvVar{Name: fmt.Sprint("UPSTREAM_ADDRESS_", n), Value: strings.Repeat("x", 50)})
		}
		pod.Spec.Containers = append(pod.Spec.Containers, container)
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, v1.ContainerStatus{Name: name, Image: container.Image})
	}
	return pod
}

// callEtcd calls "put" or "deleterange" for the ith pod. Through the API server, a pod and its status would take many times as long.
func (b *bench) callEtcd(ctx context.Context, method string, i int) (err error) {
	pod := b.clusterPod(i)
	fields := map[string][]byte{"key": []byte("/registry/pods/" + pod.Namespace + "/" + pod.Name)}
	if method == "put" {
		if fields["value"], err = runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), pod); err != nil {
			return err
		}
	}
	body, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, b.cluster.EtcdURL()+"/v3/kv/"+method, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	result, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("calling %s: %s: %s", request.URL, response.Status, result)
	}
	return err
}

// replacePod deletes the oldest pod, and creates one with another address.
func (b *bench) replacePod(ctx context.Context) error {
	oldest := b.replaced
	b.replaced++
	return errors.Join(b.callEtcd(ctx, "deleterange", oldest), b.callEtcd(ctx, "put", oldest+b.clusterPods))
}

// populate creates the cluster of -cluster-pods. It first stops the controllers, which would evict the pods of Nodes without a kubelet.
func (b *bench) populate(ctx context.Context) error {
	for _, name := range []string{"kube-controller-manager", "kube-scheduler"} {
		pid, err := b.cluster.PID(name)
		if err != nil {
			return err
		}
		if err := unix.Kill(pid, unix.SIGKILL); err != nil {
			return err
		}
	}
	client := b.cluster.Client()
	if err := errors.Join(b.grantWatches(ctx), b.createNamespaces(ctx), createService(ctx, client, 0)); err != nil {
		return err
	}
	for i := range b.workers() {
		node := &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: workerName(i)}}
		node.Status.Addresses = []v1.NodeAddress{{Type: v1.NodeInternalIP, Address: endpointAddress(endpointsPerService + i)}}
		if _, err := client.CoreV1().Nodes().Create(ctx, node, metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	var group errgroup.Group
	group.SetLimit(http.DefaultMaxIdleConnsPerHost)
	for i := range b.clusterPods {
		group.Go(func() error { return b.callEtcd(ctx, "put", i) })
	}
	fmt.Fprintf(b.out, "%d pods of %d bytes on %d Nodes without pod CIDRs:\n", b.clusterPods, b.clusterPod(0).Size(), b.workers())
	return group.Wait()
}

func (b *bench) createNamespaces(ctx context.Context) error {
	client := b.cluster.Client()
	for i := range namespaces {
		namespace := &v1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespaceName(i)}}
		if _, err := client.CoreV1().Namespaces().Create(ctx, namespace, metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	peers := []networkingv1.NetworkPolicyPeer{{
		NamespaceSelector: &metav1.LabelSelector{},
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/managed-by": "Helm"}},
	}}
	policy := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "peers"}, Spec: networkingv1.NetworkPolicySpec{
		Ingress: []networkingv1.NetworkPolicyIngressRule{{From: peers}},
		Egress:  []networkingv1.NetworkPolicyEgressRule{{To: peers}},
	}}
	for i := range policyNamespaces {
		if _, err := client.NetworkingV1().NetworkPolicies(namespaceName(i)).Create(ctx, policy, metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// grantWatches grants the pool what the chart adds for cluster.enforceNetworkPolicy.
func (b *bench) grantWatches(ctx context.Context) error {
	rbac, meta, verbs := b.cluster.Client().RbacV1(), metav1.ObjectMeta{Name: "network-policy"}, []string{"list", "watch"}
	_, roleErr := rbac.ClusterRoles().Create(ctx, &rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"pods", "namespaces"}, Verbs: verbs},
		{APIGroups: []string{networkingv1.GroupName}, Resources: []string{"networkpolicies"}, Verbs: verbs},
	}}, metav1.CreateOptions{})
	_, bindingErr := rbac.ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta,
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: fleet.Account}},
		RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name},
	}, metav1.CreateOptions{})
	return errors.Join(roleErr, bindingErr)
}

// assignPodCIDRs gives each worker the CIDR that its pods use.
func (b *bench) assignPodCIDRs(ctx context.Context) error {
	for i := range b.workers() {
		patch := fmt.Appendf(nil, `{"spec": {"podCIDR": "%s/24"}}`, workerAddress(i, 0))
		_, err := b.cluster.Client().CoreV1().Nodes().Patch(ctx, workerName(i), types.MergePatchType, patch, metav1.PatchOptions{})
		if err != nil {
			return err
		}
	}
	fmt.Fprintln(b.out, "The same with pod CIDRs:")
	return nil
}
