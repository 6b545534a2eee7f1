// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/internal/link/pki"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestHostBehindNAT checks that a host behind NAT connects to its node, behaves like any other host, and recovers from a broken connection.
func TestHostBehindNAT(t *testing.T) {
	t.Parallel()
	node := framework.SharedEnvironment(t).NewNode(t)
	node.Reverse = true
	node.Start(t)
	f := framework.NewFixture(t, node)
	held := f.SnapshotPod(f.CreatePod(f.NewPod("moored", `trap "exit 0" TERM; echo running; sleep 1d & while :; do wait; done`)))
	requireUsable := func() {
		t.Helper()
		poll.Eventually(t, framework.Timeout, "its log", func() error {
			if got, err := f.TryKubectl(nil, "logs", "moored"); got != "running\n" {
				return fmt.Errorf("%q, %w", got, err)
			}
			return nil
		})
		if got := f.Kubectl("exec", "moored", "--", "hostname"); got != "moored\n" {
			t.Errorf("exec: %q", got)
		}
		f.RequireUnchanged(held)
	}
	requireUsable()
	t.Run("inbound connections are blocked", func(t *testing.T) {
		dialer := net.Dialer{Timeout: 2 * time.Second}
		for _, port := range []string{"22", nodes.LinkPort, nodes.HostMetricsPort} {
			conn, err := dialer.DialContext(t.Context(), "tcp", net.JoinHostPort(node.Host.Address().String(), port))
			if err == nil {
				_ = conn.Close()
				t.Errorf("the host can be reached at port %s", port)
			}
		}
	})
	t.Run("another host requests the same name", func(t *testing.T) {
		thief := startImpostor(t, node, "thief", node.NodeName)
		framework.AwaitLog(t, thief, "the node rejected this host: another host has this name")
		framework.AwaitLog(t, node.NodeProcess, "another host has this name")
		stray := startImpostor(t, node, "stray", "elsewhere")
		framework.AwaitLog(t, stray, "the node expects reverse://"+node.NodeName)
		framework.AwaitLog(t, stray, "has the name elsewhere")
		metrics := f.NodeMetrics()
		for _, reason := range []string{"taken", "name"} {
			if counted := `tombolo_node_host_connections_refused_total{reason="` + reason + `"}`; !strings.Contains(metrics, counted) || strings.Contains(metrics, counted+" 0\n") {
				t.Errorf("%s is not counted", reason)
			}
		}
		requireUsable()
	})
	t.Run("the connection is reset", func(t *testing.T) {
		framework.Must(t, node.Host.Reject(t.Context()))
		framework.AwaitLinkDown(t, node, "reverse://"+node.NodeName)
		if _, err := f.TryKubectl(nil, "logs", "moored"); err == nil || !strings.Contains(err.Error(), "reverse://") {
			t.Errorf("logs without a connection: %v", err)
		}
		framework.Must(t, node.Host.Accept(t.Context()))
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
	})
	t.Run("the connection is cut silently", func(t *testing.T) {
		framework.Must(t, node.Host.Disconnect(t.Context()))
		framework.AwaitLinkDown(t, node, "reverse://"+node.NodeName)
		framework.Must(t, node.Host.Reconnect(t.Context()))
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
	})
	t.Run("either end restarts", func(t *testing.T) {
		framework.Must(t, node.HostProcess.Kill())
		framework.Must(t, node.StartHostProcess())
		framework.AwaitLog(t, node.HostProcess, "Link is up")
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
		node.KillNodeProcess(t)
		node.RestartNodeProcess(t)
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
	})
	t.Run("egress only through a proxy", func(t *testing.T) {
		framework.Must(t, node.HostProcess.Kill())
		proxy, address, err := node.Host.StartProxy(t.Context(), uint16(node.ListenPort))
		framework.Must(t, err)
		for _, tc := range []struct{ user, message string }{
			{"", "the proxy requires authentication (407)"},
			{testbed.ProxyUser + ":wrong@", `the proxy rejected the credentials of user \"` + testbed.ProxyUser + `\"`},
			{testbed.ProxyUser + ":" + testbed.ProxyPassword + "@", "Link is up"},
		} {
			node.HostArgs = []string{"--proxy", "http://" + tc.user + address}
			framework.Must(t, node.StartHostProcess())
			framework.AwaitLog(t, node.HostProcess, tc.message)
			if tc.message != "Link is up" {
				framework.Must(t, node.HostProcess.Kill())
			}
		}
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
		framework.Must(t, proxy.Kill())
		framework.AwaitLinkDown(t, node, "reverse://"+node.NodeName)
		_, _, err = node.Host.StartProxy(t.Context(), uint16(node.ListenPort))
		framework.Must(t, err)
		framework.Must(t, node.AwaitNodeReady(t.Context()))
		requireUsable()
		for line := range strings.Lines(node.HostLog(t)) {
			if strings.Contains(line, testbed.ProxyPassword) && !strings.HasPrefix(line, "# ") { // the command line
				t.Errorf("the password of the proxy is in the host's log: %s", line)
			}
		}
	})
}

// startImpostor starts a tombolo host that connects to the node, with a certificate of its own, as if the CA had issued a second
// one.
func startImpostor(t *testing.T, node *framework.Node, process, name string) *testbed.Process {
	t.Helper()
	read := func(name string) []byte {
		data, err := os.ReadFile(node.LinkFile(name))
		framework.Must(t, err)
		return data
	}
	authority, err := pki.ParseCA(read("ca.crt"), read("ca.key"))
	framework.Must(t, err)
	pair, err := authority.IssueHost(name, nil, pki.Lifetime{From: time.Now(), Validity: time.Hour})
	framework.Must(t, err)
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "host.crt"), filepath.Join(dir, "host.key")
	framework.Must(t, os.WriteFile(cert, pair.CertificatePEM, 0o600))
	framework.Must(t, os.WriteFile(key, pair.KeyPEM, 0o600))
	p, err := node.Env.Cluster.Run(node.NodeName+"-"+process, node.Env.Cluster.Command(context.Background(), node.Env.Binary, "host",
		"--containerd", filepath.Join(dir, "none.sock"), "--root", filepath.Join(dir, "root"), "--pod-logs-dir", filepath.Join(dir, "logs"),
		"--plugins=false", // the process has no mount namespace of its own, and is killed before it could remove a mount
		"--node-name", node.NodeName,
		"--connect", node.ListenAddress(), "--tls-cert-file", cert, "--tls-private-key-file", key, "--client-ca-file", node.LinkFile("ca.crt")))
	framework.Must(t, err)
	t.Cleanup(func() {
		if err := p.Kill(); err != nil {
			t.Error(err)
		}
	})
	return p
}
