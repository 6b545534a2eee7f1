// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/provider/check"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestNetworkAgentIsNotRun creates a stand-in for kube-proxy's DaemonSet before the node registers, as on a real cluster.
func TestNetworkAgentIsNotRun(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	s := require(t).newSite("breakwater")
	s.bare, s.nodeArgs = true, []string{"--node-labels=tombolo.dev/virtual-node=true", "--pod-cidr=10.251.254.0/24", "--cluster-network=off"}
	s.closeAfter(t)
	must(t, s.startMachine(t.Context()))
	k := on(t, s)
	labels := map[string]string{"k8s-app": "kube-proxy"}
	agent := k.pod("overridden", "exec sleep 1d", everywhere, func(p *v1.Pod) { p.Spec.HostNetwork = true })
	_, err := k.client().AppsV1().DaemonSets(k.namespace).Create(t.Context(), &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Name: "kube-proxy"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: agent.Spec},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	admin, err := s.env.cluster.UserKubeconfig("harbormaster", "system:masters")
	must(t, err)
	runCheck(t, s.env.cluster.Command, s.env.binary, slices.Concat(s.nodeCommand[1:], []string{"--kubeconfig", admin})...).
		found("network", check.Warning, "DaemonSet "+k.namespace+"/kube-proxy", "patch daemonset kube-proxy")

	runNode(k)
	must(t, s.awaitReady(t.Context()))
	var held *v1.Pod
	eventually(t, usual, "the DaemonSet's only pod is held", func() error {
		list, err := k.client().CoreV1().Pods(k.namespace).List(t.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		if len(list.Items) != 1 {
			return fmt.Errorf("%d pods", len(list.Items))
		}
		if held = &list.Items[0]; held.Status.Phase != v1.PodPending || held.Status.Reason != "NetworkAgentNotRun" {
			return fmt.Errorf("status %+v", held.Status)
		}
		return nil
	})
	k.awaitEvent(held, "NetworkAgentNotRun", "tombolo.dev/run-network-agent=true")
	agent.Labels, agent.Annotations = map[string]string{"app": "kube-proxy"}, map[string]string{"tombolo.dev/run-network-agent": "true"}
	k.awaitPodReady(k.create(agent))

	_, command, _ := strings.Cut(held.Status.Message, "run: kubectl -n "+k.namespace)
	k.kubectl(strings.Fields(strings.ReplaceAll(command, "'", ""))...)
	k.awaitGone(held, usual)
}
