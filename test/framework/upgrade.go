// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// AllowUpgrades gives a host its own copy of the binary, and its owner's consent.
func AllowUpgrades(t *testing.T, node *Node, args ...string) {
	t.Helper()
	Must(t, TryAllowUpgrades(t.Context(), node, args...))
}

// TryAllowUpgrades is AllowUpgrades with an error instead of a failure.
func TryAllowUpgrades(ctx context.Context, node *Node, args ...string) error {
	node.HostBinary, node.HostArgs = filepath.Join(node.Host.Dir(), "bin", "tombolo"), append(args, "--allow-upgrades")
	_, err := node.Host.Exec(ctx, "install", "-D", node.Env.Binary, node.HostBinary)
	return err
}

// NodeAnnotation returns "" if the Node does not exist yet.
func NodeAnnotation(f *Fixture, name, key string) string {
	f.Helper()
	node, err := f.Client().CoreV1().Nodes().Get(f.Context(), name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return ""
	}
	Must(f.T, err)
	return node.Annotations[key]
}

// AwaitUpgradeState waits until a Node reports a state of its host's upgrade, with a message that contains part.
func AwaitUpgradeState(f *Fixture, node string, want upgrade.State, part string) {
	f.Helper()
	poll.Eventually(f.T, Timeout, fmt.Sprintf("the state %s of %s", want, node), func() error {
		state, message := NodeAnnotation(f, node, upgrade.AnnotationState), NodeAnnotation(f, node, upgrade.AnnotationMessage)
		if state != string(want) || !strings.Contains(message, part) {
			return fmt.Errorf("it is %s: %s", state, message)
		}
		return nil
	})
}

// AwaitHostVersion waits until the hosts of the nodes have installed a version.
func AwaitHostVersion(f *Fixture, want string, nodes ...string) {
	f.Helper()
	for _, node := range nodes {
		poll.Eventually(f.T, 2*Timeout, "the version "+want+" on "+node, func() error {
			if version := NodeAnnotation(f, node, upgrade.AnnotationVersion); version != want {
				return fmt.Errorf("it is %s: %s", version, NodeAnnotation(f, node, upgrade.AnnotationMessage))
			}
			return nil
		})
		AwaitUpgradeState(f, node, upgrade.Current, "")
	}
}

// SwitchNodeBinary restarts tombolo node from another binary.
func (n *Node) SwitchNodeBinary(t *testing.T, binary string) {
	t.Helper()
	Must(t, n.NodeProcess.Stop(t.Context()))
	n.NodeBinary = binary
	Must(t, n.StartNodeProcess())
}

// SwitchHostBinary restarts tombolo host from another binary.
func (n *Node) SwitchHostBinary(t *testing.T, binary string) {
	t.Helper()
	Must(t, n.HostProcess.Stop(t.Context()))
	n.HostBinary = binary
	Must(t, n.StartHostProcess())
}
