// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/demo/show"
)

// disableImageGC also lets tombolo host install accept a nearly full disk. The machine shares the engine's disk with the user's other
// files, so removing its images would not help. kind disables the kubelet's image GC for that reason.
const disableImageGC = "mkdir -p /etc/tombolo && echo TOMBOLO_IMAGE_GC_HIGH_THRESHOLD=100 >/etc/tombolo/environment"

// machine is a container of kind's node image. Its kubelet has no configuration, and so never starts.
type machine struct {
	engine engine
	// cluster is the IP address of the cluster's node.
	cluster string
}

// start boots the machine with the image and the proxy of the cluster's node. kind has added the demo's network to that node's NO_PROXY.
func (m machine) start(ctx context.Context, shell show.Shell, worker container) error {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	rootless, err := m.engine.rootless(ctx)
	if err != nil {
		return err
	}
	flags := engineFlags(m.engine.name, rootless)
	shell.Env = slices.Clone(shell.Env)
	for _, variable := range worker.Config.Env {
		name, value, _ := strings.Cut(variable, "=")
		inherited := strings.HasSuffix(strings.ToUpper(name), "_PROXY") || name == "KIND_EXPERIMENTAL_CONTAINERD_SNAPSHOTTER"
		if inherited && value != "" {
			// Only the name is an argument, because a proxy's URL can contain a password.
			flags = append(flags, "--env", name)
			shell.Env = append(shell.Env, variable)
		}
	}
	create := m.engine.name + " run --detach --tty --name " + machineName + " --hostname edge --network " + clusterName + " \\\n" +
		"    --privileged --cgroupns=private --tmpfs /run --tmpfs /tmp --volume /lib/modules:/lib/modules:ro \\\n" +
		"    " + strings.Join(flags, " ") + " " + worker.Image
	if err := shell.Run(ctx, create); err != nil {
		return err
	}
	// On cgroup v2, a process that enters the container before systemd has started keeps systemd from enabling the controllers.
	if _, err := shell.Await(ctx, m.engine.name+" logs "+machineName, "Multi-User System"); err != nil {
		return fmt.Errorf("%w\n%s", err, bootHint)
	}
	onMachine := m.engine.name + " exec " + machineName
	return shell.Run(ctx, onMachine+" rm -rf /opt/cni /usr/bin/kubelet", onMachine+" sh -c '"+disableImageGC+"'")
}

// engineFlags returns the flags of kind's nodes that depend on the engine.
func engineFlags(engine string, rootless bool) []string {
	// Docker starts a container with this policy again after a restart of the daemon.
	flags := []string{"--volume", machineName + ":/var", "--userns=host", "--init=false", "--restart=on-failure:1"}
	if engine == podman {
		flags = []string{"--volume", machineName + ":/var:suid,exec,dev", "--env", "container=podman"}
	}
	if rootless {
		// The node image may select fuse-overlayfs there, and --privileged does not provide the device.
		flags = append(flags, "--device", "/dev/fuse")
	}
	return flags
}

func (m machine) Join(ctx context.Context, line string) error {
	fmt.Printf("\nedge# %s\n", line)
	cmd := exec.CommandContext(ctx, m.engine.name, "exec", "--interactive", machineName, "bash", "-o", "pipefail")
	cmd.Stdin = strings.NewReader(line + "\n")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

func (m machine) Disconnect(ctx context.Context) error {
	_, err := m.Exec(ctx, "ip", "route", "add", "blackhole", m.cluster)
	return err
}

func (m machine) Reconnect(ctx context.Context) error {
	_, err := m.Exec(ctx, "ip", "route", "delete", "blackhole", m.cluster)
	return err
}

func (m machine) Exec(ctx context.Context, name string, args ...string) (string, error) {
	return m.engine.output(ctx, append([]string{"exec", machineName, name}, args...)...)
}
