// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/link/join"
	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The documents whose blocks TestTaskPages runs, and the names that they use.
const (
	backupPage    = "docs/backup.md"
	gitOpsPage    = "docs/gitops.md"
	uninstallPage = "docs/uninstall.md"

	taskPool = "burst"
	taskNode = taskPool + "-0"
)

// taskCluster is a cluster in which the reader runs the pool of the task pages.
type taskCluster struct {
	*helmPool
	guide *guide
	// worker runs the release's pods.
	worker *tester
	// dir is the reader's working directory, which both clusters share.
	dir string
	// nodes is the key nodes of the values, if there is a named node.
	nodes string
}

// TestTaskPages runs the shell blocks of three pages as written. It installs a pool with GitOps, restores it into a second cluster,
// moves it to another endpoint, and uninstalls it.
func TestTaskPages(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	e := require(t)
	blocks, err := docs.RunBy(repository, "TestTaskPages")
	must(t, err)
	g, dir := &guide{T: t, left: blocks}, t.TempDir()
	charts, err := filepath.Abs(filepath.Join(repository, "charts"))
	must(t, err)
	must(t, os.Symlink(charts, filepath.Join(dir, "charts")))
	must(t, os.Symlink(buildPlugin(t, e.cluster), filepath.Join(dir, "bin")))

	old := newTaskCluster(g, e, "causeway", dir)
	t.Cleanup(func() { // other tests share this cluster
		ctx := context.WithoutCancel(t.Context())
		_, _ = e.cluster.Kubectl(ctx, "delete", "namespace", old.Namespace, "--wait=false")
		_, _ = e.cluster.Kubectl(ctx, "delete", "node", taskNode)
	})
	old.endpoint = newTaskEndpoint(t, e)
	old.installWithGitOps()
	host := old.boot("vm-tasks")
	must(t, old.join(host))
	oldPod := old.worker.awaitPodReady(old.worker.create(pinnedPod(old.worker, "before-backup", taskNode)))
	old.follow(gitOpsPage, "kubectl diff")

	old.follow(backupPage, "umask 077")
	old.follow(backupPage, "kubectl -n tombolo scale")
	old.stopBalancer()
	old.follow(uninstallPage, "kubectl delete --filename")
	if len(host.running(t, oldPod.UID)) != 1 {
		t.Error("the host's container has stopped with the old pool")
	}

	second := &environment{cluster: testbed.StartT(t, testbed.Options{}), binary: e.binary, pki: e.pki}
	restored := newTaskCluster(g, second, "tasks-worker", dir)
	restored.endpoint, restored.token = old.endpoint, old.token
	restored.restore(host, oldPod)
	named := restored.addNamedNode()
	restored.move(host, newTaskEndpoint(t, e))
	restored.worker.awaitPodReady(restored.worker.create(pinnedPod(restored.worker, "named", named.name)))
	restored.uninstall(host, named)

	for _, b := range g.left {
		t.Errorf("%s: %q was not run", b.Name(), b.First())
	}
}

func newTaskCluster(g *guide, e *environment, worker, dir string) *taskCluster {
	g.Helper()
	from := e.ownSite(g.T, worker)
	must(g.T, e.importImage(g.T, from))
	r := &release{T: g.T, env: e, Release: chart.Release{Name: "tombolo", Namespace: "tombolo"}}
	g.Cleanup(func() {
		if g.Failed() {
			r.report(from)
		}
	})
	return &taskCluster{helmPool: &helmPool{release: r, object: r.fullname() + "-" + taskPool}, guide: g, worker: on(g.T, from), dir: dir}
}

// newTaskEndpoint returns an address that the hosts of e reach.
func newTaskEndpoint(t *testing.T, e *environment) *site {
	t.Helper()
	port, err := e.cluster.FreePort()
	must(t, err)
	return &site{env: e, name: taskPool, listen: port}
}

// follow runs the block of a page that begins with a text, and returns its output.
func (c *taskCluster) follow(page, begin string) string {
	c.Helper()
	return c.shell(c.guide.block(page, begin))
}

// shell runs commands in the reader's directory, as the cluster's administrator and with the kubectl plugin.
func (c *taskCluster) shell(block string) string {
	c.Helper()
	cmd := c.env.cluster.Command(c.Context(), "bash", "-euo", "pipefail", "-c", `PATH="$HOME/bin:$PATH"`+"\n"+block)
	cmd.Dir = c.dir
	cmd.Env = append(cmd.Env, "HOME="+c.dir, "KUBECONFIG="+c.env.cluster.Kubeconfig())
	return c.guide.finish(cmd, block)
}

// writeValues writes pool.yaml as the pages have the reader edit it: with the current endpoint and, after the backup, the cluster ID.
// The pool is persistent, so that helm uninstall leaves its Secret.
func (c *taskCluster) writeValues(size int) {
	c.Helper()
	id, err := os.ReadFile(filepath.Join(c.dir, "cluster-id"))
	if !errors.Is(err, fs.ErrNotExist) {
		must(c.T, err)
	}
	values := testbedValues(c.T, c.worker.site) + fmt.Sprintf(`cluster: {id: %q}
pools:
  - {name: %s, size: %d, releaseAfter: never, endpoint: %q, service: {type: ClusterIP}}
`, id, taskPool, size, c.endpoint.listenAddress())
	must(c.T, os.WriteFile(filepath.Join(c.dir, "pool.yaml"), []byte(values+c.nodes), 0o600))
}

// installWithGitOps also creates a token.
func (c *taskCluster) installWithGitOps() {
	c.writeValues(1)
	c.guide.requireOutputInOrder(c.follow(gitOpsPage, "helm install"), "NOTES:", taskPool)
	c.follow(gitOpsPage, "helm template")
	c.follow(gitOpsPage, "kubectl create namespace")
	c.stopBalancer = c.balance(c.endpoint)
	c.token = fleet.PrintedToken.FindString(c.inPod("token", "create", "--endpoint", c.endpoint.listenAddress()))
}

// restore requires that the running host returns by itself, and that a token of the old cluster is still listed.
func (c *taskCluster) restore(host *site, oldPod *v1.Pod) {
	c.writeValues(1)
	c.follow(backupPage, "kubectl create namespace")
	c.stopBalancer = c.balance(c.endpoint)
	c.worker.awaitPodReady(c.worker.create(pinnedPod(c.worker, "after-restore", taskNode)))
	eventually(c.T, usual, "the removal of the old cluster's pod", func() error {
		if left := host.containers(c.T, oldPod.UID); len(left) > 0 {
			return fmt.Errorf("there are %v", left)
		}
		return nil
	})
	token, _, err := join.ParseInvitation(c.token)
	must(c.T, err)
	c.guide.requireOutputInOrder(c.follow(backupPage, "kubectl tombolo token list"), token.ID, "1 of 1 slots", " Ready ")
}

// move requires that the host keeps its container, and serves its node without the old endpoint.
func (c *taskCluster) move(host, to *site) {
	pod := c.worker.awaitPodReady(c.worker.create(pinnedPod(c.worker, "before-move", taskNode)))
	before := host.running(c.T, pod.UID)
	stopOld := c.stopBalancer
	c.endpoint, c.stopBalancer = to, c.balance(to)
	c.writeValues(2) // the size is an annotation of the restored Secret, which Helm must be able to change
	c.shell(c.guide.replaced(c.guide.block(backupPage, "helm upgrade"), "new.example.com:8470", to.listenAddress()))
	stopOld()
	c.worker.awaitPodReady(c.worker.create(pinnedPod(c.worker, "after-move", taskNode)))
	if after := host.running(c.T, pod.UID); !maps.Equal(after, before) {
		c.Errorf("the containers were %v, and are %v", before, after)
	}
}

// addNamedNode sets up a host by hand, which the next upgrade adds to the release, so that the uninstall covers both kinds of node.
func (c *taskCluster) addNamedNode() *site {
	named := c.env.newSite("tasks-named")
	named.closeAfter(c.T)
	must(c.T, named.startMachine(c.Context()))
	secret, link := linkValues(c.T, named)
	c.kubectl(append([]string{"create", "secret", "generic", linkSecret}, secret...)...)
	c.nodes = "nodes:\n  - name: " + named.name + "\n" + link
	return named
}

// uninstall requires that nothing stays in the cluster or on the hosts.
func (c *taskCluster) uninstall(hosts ...*site) {
	// The test's pods have no controller, for which the page adds --force.
	c.shell(c.guide.replaced(c.guide.block(uninstallPage, "kubectl drain"), "kubectl drain", "kubectl drain --force"))
	c.follow(uninstallPage, "kubectl tombolo token revoke")
	c.follow(uninstallPage, "helm uninstall")
	c.follow(uninstallPage, "kubectl delete namespace")
	eventually(c.T, usual, "a cluster without the release's objects", c.nothingLeft)
	eventually(c.T, usual, "a cluster with only the worker's Node and Lease", func() error {
		left := c.kubectl("get", "nodes,leases", "--namespace", v1.NamespaceNodeLease, "-o", "jsonpath={.items[*].metadata.name}")
		if left != c.worker.name+" "+c.worker.name {
			return fmt.Errorf("there are %s", left)
		}
		return nil
	})

	reset := c.guide.block(uninstallPage, "tombolo host reset")
	for _, s := range hosts {
		must(c.T, s.hostProc.Stop(c.Context()))
		cmd := s.host.Command(c.Context(), "bash", "-euc", `tombolo() { "$BINARY" "$@"; }`+"\n"+reset)
		cmd.Env = append(cmd.Env, "BINARY="+c.env.binary,
			"TOMBOLO_ROOT="+s.rootDir(), "TOMBOLO_CONTAINERD="+s.host.ContainerdSocket(), "TOMBOLO_POD_LOGS_DIR="+s.logsDir())
		c.guide.finish(cmd, reset)
		sandboxes, err := s.host.Crictl(c.Context(), "pods", "-q")
		must(c.T, err)
		if _, err := os.Stat(s.rootDir()); !errors.Is(err, fs.ErrNotExist) || strings.TrimSpace(sandboxes) != "" {
			c.Errorf("%s has its root directory (%v), or the sandboxes %q", s.name, err, sandboxes)
		}
	}
}
