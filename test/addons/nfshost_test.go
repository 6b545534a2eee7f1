// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"context"
	"fmt"
	"strings"

	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/vm"
)

// nfsSetup exports /srv/share. The short lease lets a restarted server serve its clients sooner.
const nfsSetup = `set -e
echo 127.0.1.1 localhost $(hostname) >> /etc/hosts
mkdir -p /srv/share
echo '/srv/share *(rw,insecure,no_root_squash,no_subtree_check)' > /etc/exports
printf '[nfsd]\nlease-time=10\ngrace-time=10\n' > /etc/nfs.conf
systemctl restart nfs-server
`

// nfsPolicy is formatted with the allowed servers.
const nfsPolicy = `apiVersion: tombolo.dev/v1alpha1
kind: HostPolicy
allow:
  nfsServers: [%s]
  hostNamespaces: [network]
  network: {installCNI: true, capturedCIDRs: [0.0.0.0/0], inbound: true, hostRoutes: true, hostInbound: true}
`

// nfsSite is a cluster whose host is a virtual machine, and a second machine that exports /srv/share and can become an ordinary node.
type nfsSite struct {
	cluster
	// release is the view of the chart's namespace.
	release         cluster
	machine, server *vm.Machine
}

func startNFSSite(release cluster) nfsSite {
	release.Helper()
	packages := []string{"nfs-kernel-server"}
	s := nfsSite{release: release, server: release.startVMNode(packages), cluster: release.inNewNamespace(release.T, "files")}
	s.run(s.server, nfsSetup)
	var err error
	s.machine, err = vm.Start(s.Context(), s.bed, vm.Options{
		Name: "site", Packages: packages, NoCNI: true, Reboots: true, Log: s.Output(),
		Files: []vm.File{{Path: "/tombolo", Mode: 0o755, Source: s.binary()}},
	})
	s.must(err)
	s.Cleanup(func() {
		if s.Failed() {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			s.Log(s.machine.Run(ctx, "journalctl --unit tombolo-host --lines 60 --no-pager; dmesg | tail -n 20; grep nfs /proc/mounts"))
		}
	})
	s.run(s.machine, "systemctl disable --now nfs-server; systemctl stop nfsdcld; echo 127.0.1.1 localhost $(hostname) >> /etc/hosts")
	return s
}

// run runs a script on a machine.
func (c cluster) run(machine *vm.Machine, script string) string {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.Context(), timeout)
	defer cancel()
	out, err := machine.Run(ctx, script)
	if err != nil {
		c.Fatalf("%v\n%s", err, out)
	}
	return strings.TrimSpace(out)
}

// awaitOn repeats a script on a machine until it prints want.
func (c cluster) awaitOn(machine *vm.Machine, script, want string) {
	c.Helper()
	poll.Eventually(c.T, timeout, script, func() error {
		ctx, cancel := context.WithTimeout(c.Context(), timeout)
		defer cancel()
		out, err := machine.Run(ctx, script)
		if err == nil && strings.TrimSpace(out) != want {
			return fmt.Errorf("the output is %q, want %q", out, want)
		}
		return err
	})
}

// install joins the machine, with the flag of the edge profile that these tests need.
func (s nfsSite) install() {
	s.Helper()
	line := s.release.await(invitation.String(), "exec", "statefulset/tombolo-burst", "--", "tombolo", "token", "create", "--endpoint", s.endpoint())
	s.run(s.machine, "/opt/vm/tombolo host install --offline-max 720h "+invitation.FindString(line))
	s.await(" Ready ", "get", "node", hostNode)
}

// allowServers restarts the host with a policy.
func (s nfsSite) allowServers(servers ...string) {
	s.Helper()
	s.must(s.machine.Put(s.Context(), vm.File{Path: "/etc/policy.yaml", Data: fmt.Sprintf(nfsPolicy, strings.Join(servers, ", "))}))
	s.run(s.machine, "echo TOMBOLO_POLICY=/etc/policy.yaml > /etc/tombolo/environment && systemctl restart tombolo-host")
}

// create creates a pod on the host with one volume, whose source is given in YAML.
func (s nfsSite) create(name, volume string) {
	s.Helper()
	s.apply("testdata/nfs-pod.yaml", "<name>", name, "<volume>", volume)
}

// start is like create, and waits until the pod has written to its volume.
func (s nfsSite) start(name, volume string) {
	s.Helper()
	s.create(name, volume)
	s.await("running", "logs", name)
}

func (s nfsSite) awaitFailedMount(pod, pattern string) {
	s.Helper()
	s.await(pattern, "get", "events", "--field-selector", "reason=FailedMount,involvedObject.name="+pod, "--output", "jsonpath={..message}")
}

// inline returns the source of an inline volume on the LAN.
func (s nfsSite) inline(fields ...string) string {
	return fmt.Sprintf("nfs: {%s}", strings.Join(append(fields, "server: "+s.server.Address().String(), "path: /srv/share"), ", "))
}
