// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cilium

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
)

// fromGuide returns the code block of docs/platforms.md that contains a text.
func (c cluster) fromGuide(text string) string {
	c.Helper()
	guide, err := os.ReadFile(repo.Path("docs", "platforms.md"))
	framework.Must(c.T, err)
	for _, block := range regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindAllStringSubmatch(string(guide), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	c.Fatalf("the guide has no code block with %q", text)
	return ""
}

func (c cluster) apply(verb, manifest string) {
	c.Helper()
	_, err := c.TryKubectl(strings.NewReader(manifest), verb, "-f", "-")
	framework.Must(c.T, err)
}

func (c cluster) awaitStatus(text string, present bool) {
	c.Helper()
	poll.Eventually(c.T, framework.Timeout, fmt.Sprintf("status has %q: %t", text, present), func() error {
		out, _ := c.Plugin("status", hostNode, "--all") // only the text matters
		if strings.Contains(out, text) != present || !strings.Contains(out, hostNode) {
			return fmt.Errorf("it prints:\n%s", out)
		}
		return nil
	})
}

func (c cluster) testGatewayRestart(mode nodes.CiliumMode) {
	c.Kubectl("--namespace=tombolo", "rollout", "restart", "daemonset")
	c.Kubectl("--namespace=tombolo", "rollout", "status", "daemonset")
	c.testNodePorts(mode)
	c.testFromOrdinaryPods()
}

func (c cluster) testEgressPolicy() {
	client := c.ordinaryPods[1]
	c.Kubectl("label", "pod", client.Name, "app=web", "--overwrite")
	c.Kubectl("label", "pod", c.hostPod.Name, "app=api", "--overwrite")
	policy := strings.ReplaceAll(c.fromGuide("ipBlock"), "8080", fmt.Sprint(testnet.BackendPort))
	request := requestName("tcp", c.hostPod.Backend())

	c.apply("apply", regexp.MustCompile(`.*ipBlock.*\n`).ReplaceAllString(policy, ""))
	c.AwaitFailure(client, request, "timeout")
	c.awaitStatus(c.Namespace+"/web-to-api", true)

	c.apply("apply", policy)
	c.AwaitResponse(client, request, c.hostPod.Name)
	c.awaitStatus(c.Namespace+"/web-to-api", false)
	c.apply("delete", policy)
}

func (c cluster) testCiliumPolicy() {
	const policy = `{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: deny},
  spec: {endpointSelector: {matchLabels: {app: new}}, egress: [{}]}}`
	c.apply("create", policy)
	c.AwaitEvent(c.hostPod.Pod, "NetworkPolicyNotEnforced", "CiliumNetworkPolicy.cilium.io deny")
	pod := c.CreatePod(testnet.BackendPod(c.FixtureOn(c.hostPod.Node), "new"))
	c.AwaitPod(pod, framework.Timeout, "a pod that waits", func(p *v1.Pod) error {
		if p.Status.Reason != "NetworkPolicyNotEnforced" {
			return poll.ErrNotYet
		}
		return nil
	})
	c.apply("delete", policy)
	c.AwaitPodReady(pod)
}

// testTaint shows the operator what it sees while the agent's pod leaves a host: a pod that is bound, but not ready.
func (c cluster) testTaint() {
	const agent = `{apiVersion: v1, kind: Pod, metadata: {name: cilium, namespace: kube-system, labels: {k8s-app: cilium}},
  spec: {nodeName: ` + hostNode + `, terminationGracePeriodSeconds: 0, containers: [{name: cilium-agent, image: absent, imagePullPolicy: Never}]}}`
	const taint = "node.cilium.io/agent-not-ready keeps new pods off"
	_, err := c.TryKubectl(strings.NewReader(agent), "--namespace=kube-system", "create", "-f", "-")
	framework.Must(c.T, err)
	c.awaitStatus(taint, true)
	c.Kubectl("--namespace=kube-system", "delete", "pod", "cilium")

	c.Kubectl(strings.Fields(c.fromGuide("kubectl taint"))[1:]...)
	c.awaitStatus(taint, false)
	c.AwaitPodReady(c.CreatePod(testnet.BackendPod(c.FixtureOn(c.hostPod.Node), "after-the-taint")))
}
