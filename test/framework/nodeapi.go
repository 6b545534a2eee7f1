// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/poll"
)

// NodeObject returns the fixture's Node from the API.
func NodeObject(f *Fixture) *v1.Node {
	f.Helper()
	node, err := f.Client().CoreV1().Nodes().Get(f.Context(), f.NodeName, metav1.GetOptions{})
	Must(f.T, err)
	return node
}

// GetViaNodeProxy requests a path of the node's kubelet API through the API server.
func GetViaNodeProxy(f *Fixture, path string) (string, error) {
	body, err := f.Client().CoreV1().RESTClient().Get().RequestURI("/api/v1/nodes/" + f.NodeName + "/proxy" + path).DoRaw(f.Context())
	return string(body), err
}

// AwaitNodeEvents waits for the one event of the node with a reason, whose message has the text.
func AwaitNodeEvents(f *Fixture, reason, text string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("event %s %q of the node", reason, text), func() error {
		list, err := f.Client().CoreV1().Events(metav1.NamespaceDefault).List(f.Context(), metav1.ListOptions{
			FieldSelector: "involvedObject.kind=Node,involvedObject.name=" + f.NodeName + ",reason=" + reason,
		})
		if err != nil {
			return err
		}
		if len(list.Items) != 1 || list.Items[0].Count != 1 || !strings.Contains(list.Items[0].Message, text) {
			return fmt.Errorf("%d events: %+v", len(list.Items), list.Items)
		}
		return nil
	})
}

// AwaitNodeField waits until a JSONPath expression on the Node has a value.
func AwaitNodeField(f *Fixture, path, want string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, path+" is "+want, func() error {
		node, err := f.TryKubectl(nil, "get", "node", f.NodeName, "-o", "jsonpath={"+path+"}")
		if err == nil && node != want {
			err = fmt.Errorf("it is %q", node)
		}
		return err
	})
}

// AwaitLinkDown waits until the Node is NotReady because of its link, with a message that contains each of the texts.
func AwaitLinkDown(t *testing.T, node *Node, messages ...string) {
	t.Helper()
	poll.Eventually(t, Timeout, fmt.Sprintf("the node is NotReady and says %q", messages), func() error {
		c, err := node.ReadyCondition(t.Context())
		if err != nil {
			return err
		}
		if c.Status == v1.ConditionTrue || c.Reason != "HostLinkDown" {
			return fmt.Errorf("%s, %s: %s", c.Status, c.Reason, c.Message)
		}
		for _, text := range messages {
			if !strings.Contains(c.Message, text) {
				return fmt.Errorf("it says %s", c.Message)
			}
		}
		return nil
	})
}
