// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"net"
	"strconv"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// StartCluster starts a cluster with a kubelet node, kube-proxy and CoreDNS. It returns a fixture for that node, which runs the pods
// remote-0 and remote-1. The Service "single" selects the first, and "pair" selects both. Pods of the namespace may list its pods.
func StartCluster(t *testing.T, options testbed.Options) *framework.Fixture {
	t.Helper()
	env := framework.NewEnvironment(t, options)
	node, err := nodes.StartClusterNetwork(t.Context(), env.Cluster)
	framework.Must(t, err)
	return StartBackends(t, env, node.Host)
}

// StartBackends creates the pods and Services of StartCluster on a kubelet node.
func StartBackends(t *testing.T, env *framework.Environment, host *testbed.Host) *framework.Fixture {
	t.Helper()
	worker := env.AttachNode(t, host.Name(), host)

	f := framework.NewFixture(t, worker)
	_, err := host.Exec(t.Context(), "install", framework.NetprobeBinary.Path(t), f.MarkPath("netprobe"))
	framework.Must(t, err)
	remote := []*v1.Pod{f.CreatePod(BackendPod(f, "remote-0", InGroups("single", "pair", "mixed"))), f.CreatePod(BackendPod(f, "remote-1", InGroups("pair")))}
	CreateService(f, "single", "single")
	CreateService(f, "pair", "pair")
	f.Kubectl("create", "role", "pod-reader", "--verb=list", "--resource=pods")
	f.Kubectl("create", "rolebinding", "pod-reader", "--role=pod-reader", "--serviceaccount="+f.Namespace+":default")
	for _, pod := range remote {
		f.AwaitPodReady(pod)
	}
	return f
}

// CreateIsolatedHost returns a fixture, in f's namespace, for a new host that has no route to the cluster's pods and Services.
// The host runs, but tombolo node does not until RunNode. The node gets the chart's RBAC permissions.
func CreateIsolatedHost(t *testing.T, f *framework.Fixture, name string, edit func(*framework.Node)) *framework.Fixture {
	t.Helper()
	node := f.Env.NewNamedNode(name)
	node.Isolated, node.Bootstrap = true, true
	edit(node)
	node.RemoveAfter(t)
	framework.Must(t, node.CreateHost(t.Context()))
	other := &framework.Fixture{T: t, Node: node, Namespace: f.Namespace, MarkDir: f.MarkDir}
	t.Cleanup(func() {
		if t.Failed() && f.Env.Cluster.Host(name) != nil {
			framework.Diagnosef(t, "network of host %s:\n%s", name, NetworkState(other))
		}
	})
	return other
}

// RunNode starts the node, or restarts it, with flags that override the earlier ones.
func RunNode(f *framework.Fixture, flags ...string) {
	f.Helper()
	if f.NodeProcess != nil {
		framework.Must(f.T, f.NodeProcess.Stop(f.Context()))
	}
	f.NodeCommand = append(f.NodeCommand, flags...)
	framework.Must(f.T, f.StartNodeProcess())
}

// BackendPod is a pod that runs netprobe serve. Tests also run netprobe's client commands in it.
func BackendPod(f *framework.Fixture, name string, edit ...func(*v1.Pod)) *v1.Pod {
	return f.NewPod(name, "exec "+Netprobe+" serve", append(edit, framework.TolerateAllTaints, func(p *v1.Pod) {
		p.Spec.AutomountServiceAccountToken = ptr.To(true)
	})...)
}

// InGroups adds a pod to the groups that Services select.
func InGroups(groups ...string) func(*v1.Pod) {
	return func(p *v1.Pod) {
		for _, group := range groups {
			metav1.SetMetaDataLabel(&p.ObjectMeta, group, "member")
		}
	}
}

// CreateService creates a Service for a group of backends, and returns its ClusterIP.
func CreateService(f *framework.Fixture, name, group string, edit ...func(*v1.ServiceSpec)) string {
	f.Helper()
	service := &v1.Service{Name: name, Spec: v1.ServiceSpec{
		Selector: map[string]string{group: "member"},
		Ports: []v1.ServicePort{
			{Name: "tcp", Port: ServicePort, TargetPort: intstr.FromInt32(BackendPort)},
			{Name: "udp", Port: ServicePort, TargetPort: intstr.FromInt32(BackendPort), Protocol: v1.ProtocolUDP},
			{Name: "closed", Port: ClosedPort},
		},
	}}
	for _, e := range edit {
		e(&service.Spec)
	}
	created, err := f.Client().CoreV1().Services(f.Namespace).Create(f.Context(), service, metav1.CreateOptions{})
	framework.Must(f.T, err)
	return created.Spec.ClusterIP
}

// ClusterIP returns the ClusterIP of a Service in the namespace.
func ClusterIP(f *framework.Fixture, name string) string {
	f.Helper()
	service, err := f.Client().CoreV1().Services(f.Namespace).Get(f.Context(), name, metav1.GetOptions{})
	framework.Must(f.T, err)
	return service.Spec.ClusterIP
}

// GroupSelector selects the pods that InGroups has added to a group.
func GroupSelector(group string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{group: "member"}}
}

// Address joins a host and a port.
func Address(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// HostPort is the hostPort that the tests' pods publish.
const HostPort = 18080
