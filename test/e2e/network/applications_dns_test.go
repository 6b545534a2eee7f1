// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

// testChangingNames compares the answers on a host with those on the ordinary node. CoreDNS gives them a TTL of 30 s.
func testChangingNames(a applications) {
	const missing, promised = "no such host", 2 * time.Second
	// Each call also fills the host's cache for the next one.
	requireAnswer := func(want string, names ...string) {
		a.Helper()
		for _, name := range names {
			testnet.AwaitExec(a.Fixture, a.ordinary.Pod, want, sockprobe, "lookup", name)
		}
		time.Sleep(promised)
		for _, name := range names {
			if got := a.exec(a.east, sockprobe, "lookup", name); got != want {
				a.Errorf("the host resolves %s to %q, but the ordinary node to %q", name, got, want)
			}
		}
	}
	testnet.CreateService(a.Fixture, "job", "master", func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	requireAnswer(missing, "job", "master.job")
	for _, node := range []*framework.Node{a.Node, a.west.node} {
		master := a.start(node, "master", func(p *v1.Pod) { p.Spec.Hostname, p.Spec.Subdomain = "master", "job" })
		requireAnswer(master.Status.PodIP, "job", "master.job")
		a.DeletePod(master.Pod)
		a.AwaitPodGone(master.Pod, framework.Timeout)
	}
	requireAnswer(missing, "job", "master.job", "late")
	for range 2 {
		address := testnet.CreateService(a.Fixture, "late", "ordinary")
		requireAnswer(address, "late")
		requireAnswer(address, "late") // the host now trusts the answer for its TTL
		framework.Must(a.T, a.Client().CoreV1().Services(a.Namespace).Delete(a.Context(), "late", metav1.DeleteOptions{}))
	}
	requireAnswer(missing, "late")
}
