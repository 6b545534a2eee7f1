// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestHostBlocksTheMetadataService lets another machine of the testbed stand in for the service. It uses no address of a real one.
func TestHostBlocksTheMetadataService(t *testing.T) {
	t.Parallel()
	for name, builtIn := range map[string]bool{"built-in network": true, "own CNI": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node := framework.SharedEnvironment(t).NewNode(t)
			address := startMetadataMock(t, node)
			if builtIn {
				node.Bare, node.NodeArgs = true, []string{"--pod-cidr", framework.UniquePodCIDR(t)}
				node.Env.AllowClusterNetwork(t, node.NodeName)
			}
			node.HostArgs, node.HostWrapper = []string{"--block-metadata", "--metadata-addresses", address}, framework.UnitCapabilities(t)
			node.Start(t)
			f := framework.NewFixture(t, node)
			script := `wget -qO- http://` + address + `/user-data 2>&1; wget -qO- http://` + address + `:53/user-data || :`
			fetch := func(name string, hostNetwork bool) string {
				pod := f.NewPod(name, script, framework.WithRestartPolicy(v1.RestartPolicyNever))
				pod.Spec.HostNetwork = hostNetwork
				f.AwaitPhase(f.CreatePod(pod), v1.PodSucceeded)
				return f.Kubectl("logs", name)
			}
			if out := fetch("pod", false); !strings.Contains(out, "Connection refused") || strings.Count(out, "the token") != 1 {
				t.Errorf("a pod must reach only port 53, but got: %s", out)
			}
			if out := fetch("host-network", true); strings.Count(out, "the token") != 2 {
				t.Errorf("a hostNetwork pod must reach both ports, but got: %s", out)
			}

			hasTable := func() bool {
				tables, err := node.Host.ExecInNetwork(t.Context(), "nft", "list", "tables")
				framework.Must(t, err)
				return strings.Contains(tables, "tombolo-metadata")
			}
			framework.Must(t, node.HostProcess.Stop(t.Context()))
			if !hasTable() {
				t.Error("the block ended with the host process")
			}
			_, err := node.Host.Exec(t.Context(), node.Env.Binary, append([]string{"host", "reset", "--force"}, node.PathFlags()...)...)
			framework.Must(t, err)
			if hasTable() {
				t.Error("the block outlasted the reset")
			}
		})
	}
}

// startMetadataMock serves /user-data on the ports 80 and 53 of a new machine, and returns its address.
func startMetadataMock(t *testing.T, node *framework.Node) string {
	mock, err := node.Env.Cluster.AddHost(t.Context(), framework.UniqueName(t), testbed.HostOptions{WithoutImages: true})
	framework.Must(t, err)
	t.Cleanup(func() { framework.Must(t, mock.Remove(context.WithoutCancel(t.Context()))) })
	dir, address := t.TempDir(), mock.Address().String()
	framework.Must(t, os.WriteFile(filepath.Join(dir, "user-data"), []byte("the token\n"), 0o644))
	for _, port := range []string{"80", "53"} {
		_, err := mock.Run("metadata-"+port, mock.Command(context.Background(), "busybox", "httpd", "-f", "-p", port, "-h", dir))
		framework.Must(t, err)
		poll.Eventually(t, framework.Timeout, "the mock on port "+port, func() error {
			_, err := mock.Exec(t.Context(), "busybox", "wget", "-Y", "off", "-qO-", "http://"+address+":"+port+"/user-data")
			return err
		})
	}
	return address
}
