// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/version"
	"github.com/tombolo-dev/tombolo/test/images"
)

const (
	burstNode = "burst-0"
	addHost   = "kubectl tombolo add " + sudoUser + "@" + sshHost
	uninstall = "/usr/local/bin/tombolo host uninstall"
	// laterVersion is the target of the Helm upgrade.
	laterVersion = "99.0.0"
)

// TestHostInstall joins one machine to a pool of one slot again and again: first without containerd, and then with a containerd that is
// configured like Docker's.
func TestHostInstall(t *testing.T) {
	s := startSite(t, runtime.GOARCH)
	s.runOnWorkstation("go install ./cmd/kubectl-tombolo")
	s.deploy(version.Number())
	line := s.joinLine("")

	s.step("an unsupported architecture is rejected", func(s *site) {
		defer s.wrap("uname", `if [ "$1" = -m ]; then echo riscv64; else /usr/bin/uname "$@"; fi`)()
		s.requireRejection("riscv64 is not supported", s.byLine(sudoUser, line), s.byPlugin)
	})
	s.step("a corrupted download is rejected", func(s *site) {
		defer s.wrap("curl", corruptingCurl)()
		s.requireRejection("wrong checksum", s.byLine(sudoUser, line), s.byPlugin)
	})
	s.step("the line installs containerd", func(s *site) {
		before := s.inventory()
		s.requireIdempotentJoin(s.byLine("root", line), version.Number())
		s.Log(s.runOnMachine(uninstall + " 2>&1"))
		s.requireReleased()
		s.requireInventory(before, ofContainerdPackage()...)
	})
	// The package precedes the join, so a rejection changes nothing only on a machine that has it.
	s.step("an expired token is rejected", func(s *site) {
		expired := s.joinLine("--validity 1s")
		time.Sleep(2 * time.Second) // the expiry is a point in time
		s.requireRejection("expired", s.byLine(sudoUser, expired))
	})
	s.step("a full pool is rejected", func(s *site) {
		defer s.fillPool(line)()
		s.requireRejection("full", s.byLine(sudoUser, line), s.byPlugin)
	})
	s.step("a host that reaches only the pool pulls through the cluster", func(s *site) { s.requirePullViaCluster(line) })

	s.deploy(laterVersion)
	neighbor := s.startNeighbor()
	s.step("the same line installs the new binary beside another containerd", func(s *site) {
		before := s.inventory()
		s.requireIdempotentJoin(s.byLine(sudoUser, line), laterVersion)
		s.Log(s.runOnMachine(uninstall + " 2>&1"))
		s.requireReleased()
		s.requireInventory(before)
		s.awaitOutput(neighborState, neighbor)
	})
	s.step("the plugin adds and removes a host beside another containerd", func(s *site) {
		before := s.inventory()
		s.requireIdempotentJoin(s.byPlugin, laterVersion)
		s.runOnWorkstation("kubectl tombolo remove --force " + burstNode)
		s.requireReleased()
		s.Log(s.runOnMachine(uninstall + " 2>&1"))
		s.requireInventory(before)
		s.awaitOutput(neighborState, neighbor)
	})
}

// deploy publishes a version, and installs or upgrades the release.
func (s *site) deploy(number string) {
	s.Helper()
	s.runOnWorkstation(fmt.Sprintf("make publish REGISTRY=%s/team VERSION=%s ARCHS=%s", ownRegistry, number, runtime.GOARCH))
	s.runOnWorkstation(fmt.Sprintf("helm upgrade --install tombolo oci://%s/team/charts/tombolo --version %s "+
		"--namespace tombolo --create-namespace --wait "+
		"--set 'pools[0].name=burst,pools[0].size=1' > /dev/null", ownRegistry, number))
}

func (s *site) joinLine(flags string) string {
	s.Helper()
	return s.runOnWorkstation("kubectl tombolo token create " + flags + " 2> /dev/null")
}

// A joiner tries to make the machine a node, and returns what the user sees.
type joiner func() (string, error)

func (s *site) byPlugin() (string, error) { return s.tryOnWorkstation(addHost) }

// byLine runs a join line in a user's shell on the machine.
func (s *site) byLine(user, line string) joiner {
	return func() (string, error) {
		ctx, cancel := context.WithTimeout(s.Context(), usual)
		defer cancel()
		begin := time.Now()
		out, err := s.machine.run(ctx, "cd / && runuser --user "+user+" sh 2>&1", strings.NewReader(line+"\n"))
		s.Logf("The join line prints for %s:\n%s(%.0f s)", user, out, time.Since(begin).Seconds())
		return strings.TrimSpace(out), err
	}
}

// corruptingCurl appends a byte to a downloaded binary.
const corruptingCurl = `/usr/bin/curl "$@" || exit
for file; do
	if [ -f "$file" ] && [ "$(head -c 4 "$file" | tail -c 3)" = ELF ]; then echo >> "$file"; fi
done`

// wrap shadows a command of the machine with a script, until the returned function is called.
func (s *site) wrap(command, script string) (restore func()) {
	s.Helper()
	path := "/usr/local/bin/" + command
	must(s.T, s.machine.Put(s.Context(), File{Path: path, Mode: 0o755, Data: "#!/bin/sh\n" + script + "\n"}))
	return func() { s.runOnMachine("rm " + path) }
}

// invitation matches the TOKEN@HOST:PORT in a join line.
var invitation = regexp.MustCompile(`tombolo1\.[^@\s]+@[0-9.:]+`)

// fillPool gives the only slot to another host, until the returned function is called. That host only stores its certificate.
func (s *site) fillPool(line string) (release func()) {
	s.Helper()
	s.buildBinary()
	s.runOnWorkstation(fmt.Sprintf("%s host join %s --root %s", s.binary, invitation.FindString(line), s.TempDir()))
	return func() {
		s.runOnWorkstation("kubectl tombolo token revoke " + burstNode)
		s.requireReleased()
	}
}

// slots returns the holder of each slot.
func (s *site) slots() (string, error) {
	return s.cluster.Kubectl(s.Context(), "--namespace", "tombolo", "get", "leases", "--output", "jsonpath={.items[*].spec.holderIdentity}")
}

// requireRejection checks that each join fails with one error that names the cause, and changes neither the pool nor the machine.
func (s *site) requireRejection(cause string, joins ...joiner) {
	s.Helper()
	before := s.inventory()
	slots, err := s.slots()
	must(s.T, err)
	for _, join := range joins {
		out, err := join()
		// The plugin also relays the machine's output, behind the machine's name.
		_, message, _ := strings.Cut("\n"+out, "\nError: ")
		if err == nil || !strings.Contains(message, cause) || strings.Contains(message, "\n") {
			s.Errorf("the join returned %v, want a failure that ends with one line of error that contains %q", err, cause)
		}
	}
	if now, err := s.slots(); err != nil || now != slots {
		s.Errorf("the slots' holders are %q (error: %v) after the rejected join, want %q as before", now, err, slots)
	}
	s.requireInventory(before)
}

// requireIdempotentJoin joins the machine, runs a pod on it, and checks that a second join changes nothing. The pod keeps running.
func (s *site) requireIdempotentJoin(join joiner, number string) {
	s.Helper()
	requireJoined := func() {
		s.Helper()
		if out, err := join(); err != nil || !strings.Contains(out, "Joined as node "+burstNode+".") {
			s.Fatalf("the join printed %q (error: %v), want it to succeed as node %s", out, err, burstNode)
		}
	}
	requireJoined()
	if got := s.runOnMachine("tombolo version"); !strings.Contains(got, number) {
		s.Errorf("the host runs %s, want version %s", got, number)
	}
	pod := s.run("guest", "echo running; "+untilTerminated, func(p *v1.Pod) {
		p.Spec.NodeSelector = map[string]string{v1.LabelHostname: burstNode}
		p.Spec.Tolerations = []v1.Toleration{{Key: "virtual-kubelet.io/provider", Operator: v1.TolerationOpExists}}
	})
	s.awaitLog(pod, "running")

	const services = "systemctl show --property=MainPID tombolo-host tombolo-containerd"
	files, pids := s.inventory(), s.runOnMachine(services)
	requireJoined()
	// containerd updates its databases, and the connection holder exits when it is idle.
	s.requireInventory(files, "file /var/lib/tombolo-containerd/", "process tombolo-heir ")
	if now := s.runOnMachine(services); now != pids {
		s.Errorf("the services have the PIDs %q after the repeated join, want %q as before", now, pids)
	}
	s.requireSame(pod)
}

// requireReleased waits until the pool has neither a claimed slot nor a Node.
func (s *site) requireReleased() {
	s.Helper()
	s.awaitWithNode("the slot is free", func() error {
		holders, err := s.slots()
		if err != nil {
			return err
		}
		left, err := s.cluster.Kubectl(s.Context(), "get", "node/"+burstNode, "pod/guest", "--ignore-not-found", "--output", "name")
		if err == nil && holders+left != "" {
			err = fmt.Errorf("the slot's holder is %q, and the objects %q remain", holders, left)
		}
		return err
	})
}

// neighborState prints the PIDs of the machine's own containerd and of its container.
const neighborState = "systemctl show --property=MainPID containerd; ctr --namespace moby tasks list"

// startNeighbor configures the packaged containerd as Docker does, starts a container on it, and returns the output of neighborState.
func (s *site) startNeighbor() string {
	s.Helper()
	s.writeMachineFile("/etc/containerd/config.toml", `disabled_plugins = ["cri"]`+"\n")
	s.runOnMachine("systemctl enable --now containerd && ctr --namespace moby images pull " + images.Busybox)
	s.runOnMachine("ctr --namespace moby run --detach --null-io " + images.Busybox + " neighbor sleep 1d")
	state := s.runOnMachine(neighborState)
	if !strings.Contains(state, "RUNNING") {
		s.Fatalf("the machine's own container has the state %q, want RUNNING", state)
	}
	return state
}
