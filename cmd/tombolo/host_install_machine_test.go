// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"os"
	"testing"
)

func TestInstallTunesTheKernelOnceAndRestoresIt(t *testing.T) {
	const overcommit, closeWait = "proc/sys/vm/overcommit_memory", "proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait"
	const nfs = "etc/modprobe.d/00-tombolo.conf"
	m := newBareMachine(t)
	m.write(overcommit, "0\n")
	m.write(closeWait, "60\n")
	m.write("usr/local/bin/other", "")
	before := m.files()
	m.install()
	wantContains(t, readText(t, m.path(overcommit))+" "+readText(t, m.path(closeWait)), true, "1 3600")
	wantContains(t, readText(t, m.path("etc/sysctl.d/00-tombolo.conf")), true, "\nvm.overcommit_memory = 1\n")
	identity := readText(t, m.path(nfs))
	wantContains(t, identity, true, "\noptions nfs nfs4_unique_id=")

	m.write(overcommit, "0") // the owner's override
	m.install()
	wantContains(t, readText(t, m.path(overcommit))+readText(t, m.path(nfs)), true, "0"+identity)

	m.want(exitSuccess, "Uninstalled", m.command("uninstall")...)
	wantContains(t, readText(t, m.path(closeWait)), false, "3600")
	m.wantFiles(before)
}

func TestInstallKeepsItsScratchDirectory(t *testing.T) {
	m := newBareMachine(t)
	m.write("mnt/nvme/other", "")
	m.write("usr/local/bin/other", "")
	before := m.files()
	m.want(exitUsage, "must be an absolute path", m.command("install", m.invitation, "--scratch-dir", "/mnt/my disk")...)
	m.effects.scratchErr = errors.New("not a mount point")
	m.want(exitFailure, "not a mount point", m.command("install", m.invitation, "--scratch-dir", "/mnt/nvme")...)
	m.awaitClaimed(0)

	m.effects.scratchErr = nil
	m.install("--scratch-dir", "/mnt/nvme/")
	m.install()
	wantContains(t, readText(t, m.path("etc/tombolo/joined.env")), true, `TOMBOLO_SCRATCH_DIR="/mnt/nvme"`)
	wantContains(t, readText(t, m.path("etc/systemd/system/tombolo-containerd.service")), true,
		"\nExecStartPre=mountpoint /mnt/nvme\n", " --root /mnt/nvme/tombolo-containerd ")
	m.want(exitFailure, "was installed with /mnt/nvme", m.command("install", m.invitation, "--scratch-dir", "/mnt/other")...)

	m.write("mnt/nvme/tombolo-containerd/io.containerd.content.v1.content/layer", "")
	noError(t, os.Mkdir(m.path("mnt/nvme/tombolo-pods"), 0o755))
	m.want(exitSuccess, "Uninstalled", m.command("uninstall")...)
	m.wantFiles(before)
}

func TestOnlyACloneGetsNewSSHHostKeys(t *testing.T) {
	const keygen = `grep -q failing ../../etc/machine-id && exit 1
for key in rsa_key rsa_key.pub ecdsa_key ecdsa_key.pub; do echo new > "$3/etc/ssh/ssh_host_$key"; done`
	for machineID, want := range map[string]string{"original": "shared", "clone": "new", "clone with a failing keygen": "shared"} {
		t.Run(machineID, func(t *testing.T) {
			m := newBareMachine(t)
			m.script("ssh-keygen", keygen)
			for _, path := range []string{"etc/machine-id", "var/lib/dbus/machine-id"} {
				m.write(path, "original")
			}
			for _, key := range []string{"rsa_key", "rsa_key.pub", "ecdsa_key", "ecdsa_key.pub"} {
				m.write("etc/ssh/ssh_host_"+key, "shared")
			}
			m.prepare()
			if target, err := os.Readlink(m.path("var/lib/dbus/machine-id")); target != "/etc/machine-id" {
				t.Errorf("D-Bus's machine ID links to %q (%v), want /etc/machine-id", target, err)
			}
			wantContains(t, m.calls(), false, "ssh")

			m.write("etc/machine-id", machineID)
			m.write("etc/ssh/ssh_host_ecdsa_key", "from cloud-init")
			m.write("etc/ssh/ssh_host_ecdsa_key.pub", "from cloud-init")
			out, wait := m.boot(t.Context())
			m.wantEnd(out, wait, exitSuccess, "Joined as node burst-0.")
			wantContains(t, readText(t, m.path("etc/ssh/ssh_host_rsa_key")), true, want)
			wantContains(t, readText(t, m.path("etc/ssh/ssh_host_ecdsa_key")), true, "from cloud-init")
		})
	}
}
