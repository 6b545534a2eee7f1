// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/docs"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/repo"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The machine's name in all documents, and their addresses for it and for tombolo node. The testbed provides them.
const (
	edgeName           = "edge-1"
	edgeAddress        = "192.0.2.10"
	workstationAddress = "198.51.100.5"
	workstationName    = "node.example.com"
)

// guide follows documents literally: it runs their shell blocks unchanged, each on the machine that the document specifies.
type guide struct {
	*testing.T
	cluster *testbed.Cluster
	// edge is the machine with containerd. workstation is the machine from which the user reaches it and the cluster.
	edge, workstation *place
	// node is the machine as a node of the cluster.
	node *framework.Node
	// blocks are all blocks of the test, left are those that have not run yet, and started counts the starts of each process.
	blocks, left map[docs.Key]docs.Block
	started      map[string]int
}

// place is a machine on which commands are run, with the working directory of one document.
type place struct {
	host *testbed.Host
	dir  string
	env  []string
}

// newGuide creates the reader's cluster and the two machines. test is the name under which test/docs registers the blocks.
func newGuide(t *testing.T, test string) *guide {
	t.Helper()
	blocks, err := docs.RunBy(repo.Path(), test)
	framework.Must(t, err)
	// Like those of kubeadm, its API server does not verify the certificates of kubelets.
	env := framework.NewEnvironment(t, testbed.Options{Log: os.Stdout, APIServerFlags: []string{"--kubelet-certificate-authority="}})
	c := env.Cluster
	g := &guide{T: t, cluster: c, blocks: blocks, left: maps.Clone(blocks), started: map[string]int{}, edge: &place{}, workstation: &place{}}
	g.edge.host, err = c.AddHost(t.Context(), edgeName, testbed.HostOptions{Bare: true}) // its NetworkPolicy needs all of the page's permissions
	framework.Must(t, err)
	g.workstation.host, err = c.AddHost(t.Context(), "desk", testbed.HostOptions{WithoutContainerd: true})
	framework.Must(t, err)
	g.workstation.env = []string{"KUBECONFIG=" + c.Kubeconfig()}
	for _, p := range []*place{g.edge, g.workstation} {
		framework.Must(t, os.Mkdir(p.binDir(), 0o755))
	}
	g.prepareMachines()
	g.node = env.NewNamedNode(edgeName)
	g.node.Host = g.edge.host
	return g
}

// edgeSetup sets up the machine as the documents assume: containerd's socket at its default path, its own home directory, and addresses. It
// excludes the startup files of sshd's shells, which belong to the user who runs the tests and may be slow.
const edgeSetup = `set -e
mkdir /run/containerd
ln -s "$CONTAINERD_ADDRESS" /run/containerd/containerd.sock
mkdir "$HOME_CHANGES" "$HOME_CHANGES.work"
mount -t overlay -o lowerdir=/root,upperdir="$HOME_CHANGES",workdir="$HOME_CHANGES.work" overlay /root
rm -f /root/.bashrc
ip address add ` + edgeAddress + `/32 dev eth0
ip route add ` + workstationAddress + ` via "$DESK"
echo ` + workstationAddress + ` ` + workstationName + ` >> /etc/hosts
`

// workstationSetup gives the place its address, from which it also reaches the cluster.
const workstationSetup = `set -e
network=$(ip -4 route show dev eth0 scope link | cut -d ' ' -f 1)
ip address add ` + workstationAddress + `/32 dev eth0
ip route change "$network" dev eth0 src ` + workstationAddress + `
ip route add ` + edgeAddress + ` via "$EDGE"
`

// prepareMachines installs the documents' prerequisites on the machines.
func (g *guide) prepareMachines() {
	g.Helper()
	edge, workstation := g.edge.host, g.workstation.host
	for _, setup := range []struct {
		host   *testbed.Host
		script string
		env    []string
	}{
		{edge, edgeSetup, []string{"HOME_CHANGES=" + filepath.Join(edge.Dir(), "home"), "DESK=" + workstation.Address().String()}},
		{workstation, workstationSetup, []string{"EDGE=" + edge.Address().String()}},
	} {
		_, err := setup.host.Exec(g.Context(), "env", append(setup.env, "sh", "-c", setup.script)...)
		framework.Must(g.T, err)
	}
	// The API server calls the node there. Another run of the tests on this machine may have the address at the moment.
	route := []string{workstationAddress, "via", workstation.Address().String()}
	poll.Eventually(g.T, framework.Timeout, "a route to "+workstationAddress, func() error {
		if out, err := exec.CommandContext(g.Context(), "ip", append([]string{"route", "add"}, route...)...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	g.Cleanup(func() {
		if out, err := exec.CommandContext(context.WithoutCancel(g.Context()), "ip", append([]string{"route", "del"}, route...)...).CombinedOutput(); err != nil {
			g.Errorf("%v: %s", err, out)
		}
	})
}

// subtest is the guide for a subtest.
func (g *guide) subtest(t *testing.T) *guide {
	sub := *g
	sub.T = t
	return &sub
}

// open starts a document, in new working directories, on a cluster without the Node.
func (g *guide) open(name string) {
	g.Helper()
	_, err := g.cluster.Kubectl(g.Context(), "delete", "node", edgeName, "--ignore-not-found")
	framework.Must(g.T, err)
	_, err = g.workstation.host.Exec(g.Context(), "rm", "-rf", "/var/lib/tombolo-node") // each document bootstraps the node's identity
	framework.Must(g.T, err)
	for _, p := range []*place{g.edge, g.workstation} {
		p.dir = p.workDir(name)
		framework.Must(g.T, os.MkdirAll(p.dir, 0o755))
	}
}

// block returns the block of a document that begins with a text. The caller must then run it.
func (g *guide) block(document, begin string) string {
	g.Helper()
	for key, b := range g.blocks {
		if key.File == document && strings.HasPrefix(key.First, begin) {
			delete(g.left, key)
			return b.Text
		}
	}
	g.Fatalf("%s has no block for this test that begins with %q", document, begin)
	return ""
}

// replaced is a block in which a reader has to replace something.
func (g *guide) replaced(text, old, by string) string {
	g.Helper()
	if !strings.Contains(text, old) {
		g.Fatalf("there is no %q to be replaced in:\n%s", old, text)
	}
	return strings.ReplaceAll(text, old, by)
}

// binDir is the directory to which a reader copies the binary.
func (p *place) binDir() string { return filepath.Join(p.host.Dir(), "programs") }

// workDir is the working directory for a document.
func (p *place) workDir(document string) string { return filepath.Join(p.host.Dir(), "work", document) }

// file is the path of a file in the working directory.
func (p *place) file(name string) string { return filepath.Join(p.dir, name) }

// enterPlace is the prefix of a place's script: $1 is the working directory, $2 the binary's directory, and $3 the block.
const enterPlace = `cd "$1" && export HOME="$1" PATH="$2:$PATH" && `

// command runs a block, and stops at the first command that fails.
func (p *place) command(ctx context.Context, run, block string) *exec.Cmd {
	cmd := p.host.Command(ctx, "bash", "-euc", enterPlace+run, "place", p.dir, p.binDir(), block)
	cmd.Env = append(cmd.Env, "KUBECACHEDIR="+filepath.Join(p.host.Dir(), "kubectl-cache"))
	cmd.Env = append(cmd.Env, p.env...)
	return cmd
}

// Ways to run a block: as a script, and typed at a terminal.
const (
	asScript   = `exec bash -euo pipefail -c "$3"`
	atTerminal = `export SHELL=/bin/bash BLOCK="$3" && exec script -qec 'bash -euo pipefail -c "$BLOCK"' /dev/null`
)

// run runs a block to its end and returns its output.
func (g *guide) run(at *place, block string) string {
	g.Helper()
	return g.finish(at.command(g.Context(), asScript, block), block)
}

// retried runs a block repeatedly until it succeeds, as a reader would while its prerequisite is pending.
func (g *guide) retried(at *place, block string) (out string) {
	g.Helper()
	poll.Eventually(g.T, framework.Timeout, prompted(block), func() error {
		said, err := at.command(g.Context(), asScript, block).CombinedOutput()
		if out = string(said); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	g.Logf("%s\n%s", prompted(block), out)
	return out
}

// typed runs on a terminal, and types the reader's input when a command prompts for it.
func (g *guide) typed(at *place, block, input string) string {
	g.Helper()
	cmd := at.command(g.Context(), atTerminal, block)
	cmd.Stdin = strings.NewReader(input)
	return g.finish(cmd, block)
}

// finish waits for a block and its background processes to exit.
func (g *guide) finish(cmd *exec.Cmd, block string) string {
	g.Helper()
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	g.Logf("%s\n%s", prompted(block), out.String())
	if err != nil {
		g.Fatalf("%v", err)
	}
	return out.String()
}

// start runs a block whose last command keeps running.
func (g *guide) start(at *place, name, block string) *testbed.Process {
	g.Helper()
	g.Log(prompted(block))
	g.started[name]++
	name = fmt.Sprintf("%s-%d", name, g.started[name]) // each has a log of its own
	p, err := at.host.Run(name, at.command(context.WithoutCancel(g.Context()), asScript, block))
	framework.Must(g.T, err)
	g.Cleanup(func() {
		if g.Failed() {
			framework.Diagnosef(g.T, "log of %s: %s\n%s", name, p.LogFile(), p.LogTail(10))
		}
		if err := p.Kill(); err != nil {
			g.Error(err)
		}
	})
	return p
}

// prompted shows a block as a terminal does.
func prompted(block string) string {
	return "$ " + strings.ReplaceAll(strings.TrimSpace(block), "\n", "\n> ")
}

// startNode runs a block that starts tombolo node, and follows the instructions in its log.
func (g *guide) startNode(block string) {
	g.Helper()
	g.node.NodeProcess = g.start(g.workstation, "tombolo-node", block)
	g.approve()
}

// approval matches the approval command in the log of tombolo node.
var approval = regexp.MustCompile(`kubectl certificate approve tombolo-` + edgeName + `-client-\w+`)

// approve waits until tombolo node logs a pending CSR, and approves it.
func (g *guide) approve() {
	g.Helper()
	var command string
	poll.Eventually(g.T, framework.Timeout, "a request that waits for approval", func() error {
		log, err := os.ReadFile(g.node.NodeProcess.LogFile())
		if all := approval.FindAllString(string(log), -1); len(all) > 0 {
			command = all[len(all)-1]
			return err
		}
		return poll.ErrNotYet
	})
	g.run(g.workstation, command)
}

// carry copies files to a working directory, under their own names.
func (g *guide) carry(to *place, paths ...string) {
	g.Helper()
	for _, path := range paths {
		g.put(path, to.file(filepath.Base(path)))
	}
}

// put copies a file and keeps its permissions.
func (g *guide) put(from, to string) {
	g.Helper()
	info, err := os.Stat(from)
	framework.Must(g.T, err)
	data, err := os.ReadFile(from)
	framework.Must(g.T, err)
	framework.Must(g.T, os.WriteFile(to, data, info.Mode().Perm()))
}
