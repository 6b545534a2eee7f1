// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

func TestNodeRunsWithFlagsInTheKubeletsSyntax(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	k := on(t, require(t).ownSite(t, "kubelet-flags"))
	restartWith := func(flags ...string) {
		k.killNode(t)
		k.nodeCommand = slices.Concat(k.nodeCommand, flags)
		k.restartNode(t)
	}
	awaitNode := func(want string) {
		t.Helper()
		eventually(t, usual, "addresses, pod capacity and label "+want, func() error {
			node, err := k.client().CoreV1().Nodes().Get(t.Context(), k.name, metav1.GetOptions{})
			if err != nil {
				return err
			}
			if got := fmt.Sprintf("%v %s %s", node.Status.Addresses, node.Status.Capacity.Pods(), node.Labels["duty"]); got != want {
				return fmt.Errorf("got %s", got)
			}
			return nil
		})
	}
	ip := k.env.cluster.Address().String()
	manifest := filepath.Join(t.TempDir(), "single.json")
	must(t, os.WriteFile(manifest, staticManifest(k, "single", "one"), 0o600))

	restartWith("--node_ip="+ip+", 2001:db8::1", "--node-labels=duty = x,", "--pod-max-pids=0", "--pod-manifest-path="+manifest)
	awaitNode("[{InternalIP " + ip + "} {InternalIP 2001:db8::1}] 110 x")
	single := awaitMirror(k, "single", "")
	k.awaitOutput("here I am\n", single.mirror.Name)
	must(t, os.Remove(manifest))
	awaitNoMirror(k, single)

	restartWith("--node-ip=0.0.0.0", "--max-pods=0")
	awaitNode("[{InternalIP " + ip + "}] 0 x")
	pod := k.pod("bound", "sleep 1d")
	pod.Spec.NodeName = k.name
	pod, err := k.client().CoreV1().Pods(k.namespace).Create(t.Context(), pod, metav1.CreateOptions{})
	must(t, err)
	eventually(t, usual, "the pod is rejected", func() error {
		current, err := k.client().CoreV1().Pods(k.namespace).Get(t.Context(), pod.Name, metav1.GetOptions{})
		if err == nil && current.Status.Reason != "OutOfpods" {
			return fmt.Errorf("phase %s, reason %q", current.Status.Phase, current.Status.Reason)
		}
		return err
	})
}
