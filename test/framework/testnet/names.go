// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// NoSuchHost is the error of a lookup for a name that does not exist.
const NoSuchHost = "no such host"

// ChangeNames moves the pod of a headless Service from node to node, and recreates a Service with a ClusterIP. CoreDNS gives their names
// a TTL of 30 s. After each change, requireAnswer gets the new address or NoSuchHost. Its lookups fill a host's cache for the next change.
func ChangeNames(f *framework.Fixture, nodes []*framework.Node, requireAnswer func(want string, names ...string)) {
	f.Helper()
	CreateService(f, "job", "master", func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	requireAnswer(NoSuchHost, "job", "master.job")
	for _, node := range nodes {
		onNode := &framework.Fixture{T: f.T, Node: node, Namespace: f.Namespace, MarkDir: f.MarkDir}
		master := BackendPod(onNode, "master", InGroups("master"))
		master.Spec.Hostname, master.Spec.Subdomain = "master", "job"
		master = f.AwaitPodReady(f.CreatePod(master))
		requireAnswer(master.Status.PodIP, "job", "master.job")
		f.DeletePod(master)
		f.AwaitPodGone(master, framework.Timeout)
	}
	requireAnswer(NoSuchHost, "job", "master.job", "late")
	for range 2 {
		address := CreateService(f, "late", "single")
		requireAnswer(address, "late")
		requireAnswer(address, "late") // the host now trusts the answer for its TTL
		framework.Must(f.T, f.Client().CoreV1().Services(f.Namespace).Delete(f.Context(), "late", metav1.DeleteOptions{}))
	}
	requireAnswer(NoSuchHost, "late")
}
