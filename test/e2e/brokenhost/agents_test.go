// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package brokenhost

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// The built-in pod network replaces the first two agents on the hosts, and the third one runs there.
const (
	kubeProxy = "kube-proxy"
	flannel   = "flannel"
	multus    = "multus"
)

func (c *cluster) installAgents() {
	tolerateLikeFlannel := func(template *v1.PodTemplateSpec) {
		template.Spec.Tolerations = []v1.Toleration{{Operator: v1.TolerationOpExists, Effect: v1.TaintEffectNoSchedule}}
	}
	agents := []*appsv1.DaemonSet{
		nodes.AgentStandIn(c.Namespace, kubeProxy),
		nodes.AgentStandIn(c.Namespace, flannel, tolerateLikeFlannel),
		nodes.AgentStandIn(c.Namespace, multus, nodes.RunOnHosts),
	}
	for _, agent := range agents {
		_, err := c.Client().AppsV1().DaemonSets(c.Namespace).Create(c.Context(), agent, metav1.CreateOptions{})
		framework.Must(c.T, err)
	}
	for _, agent := range agents {
		c.awaitRollout(agent.Name)
	}
}

// rollOutReplacedAgent allows no exception, because the node needs no host to report such a pod as available.
func (c *cluster) rollOutReplacedAgent(name string) {
	c.Kubectl("rollout", "restart", "daemonset/"+name)
	c.awaitRollout(name)

	// A state that ends by itself would otherwise hide that the rollout had waited for its end.
	events, err := c.Client().CoreV1().Events(c.Namespace).List(c.Context(), metav1.ListOptions{FieldSelector: "involvedObject.kind=Pod"})
	framework.Must(c.T, err)
	own := slices.DeleteFunc(events.Items, func(e v1.Event) bool { return !strings.HasPrefix(e.InvolvedObject.Name, name+"-") })
	if len(own) == 0 {
		c.Errorf("the pods of %s have no events", name)
	}
	for _, e := range own {
		if e.Reason == "FailedScheduling" {
			c.Errorf("pod %s was unschedulable: %s", e.InvolvedObject.Name, e.Message)
		}
	}
}

// rollOutRunningAgent may stop at a host that cannot replace a pod, as it would at an unreachable kubelet.
func (c *cluster) rollOutRunningAgent() {
	c.Kubectl("rollout", "restart", "daemonset/"+multus)
	if c.state.statusLine == "" {
		c.awaitRollout(multus)
		return
	}
	poll.Eventually(c.T, framework.Timeout, "a rollout that waits for nothing but the subject", func() error {
		if unserved := c.nodesWithout(multus); !slices.Equal(unserved, []string{c.subject}) {
			return fmt.Errorf("the Nodes without a ready pod are %q", unserved)
		}
		return nil
	})
	line := regexp.MustCompile(`(?m)^(Warning: )?` + c.subject + c.state.statusLine)
	poll.Eventually(c.T, framework.Timeout, "a status that names the subject", func() error {
		out, err := c.Plugin("status")
		if err == nil && !line.MatchString(out) {
			return fmt.Errorf("no line matches %s", line)
		}
		return err
	})
}

func (c *cluster) awaitRollout(name string) {
	c.Helper()
	poll.Eventually(c.T, framework.Timeout, "the rollout of "+name, func() error {
		set, err := c.Client().AppsV1().DaemonSets(c.Namespace).Get(c.Context(), name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		return nodes.CheckRolledOut(set, len(c.listNodes("")))
	})
}

// nodesWithout returns the Nodes on which an agent has no pod that is ready and stays.
func (c *cluster) nodesWithout(agent string) (names []string) {
	c.Helper()
	pods := c.ReleasePods(nodes.AgentLabel + "=" + agent)
	for _, n := range c.listNodes("") {
		serves := func(pod v1.Pod) bool {
			return pod.Spec.NodeName == n.Name && pod.DeletionTimestamp == nil && framework.PodReady(&pod) == nil
		}
		if !slices.ContainsFunc(pods, serves) {
			names = append(names, n.Name)
		}
	}
	return names
}
