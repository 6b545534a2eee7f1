// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	machineIDPath     = "/etc/machine-id"
	dbusMachineIDPath = "/var/lib/dbus/machine-id"
	sshDir            = "/etc/ssh"
	// keygenTimeout allows for an RSA key on a slow machine that is still booting.
	keygenTimeout = 5 * time.Minute
)

// Image describes the machine on which Prepare ran.
type Image struct {
	MachineID string `json:"machineID"`
	// SSHKeys has the SHA-256 checksum of each public host key, by its file name.
	SSHKeys map[string]string `json:"sshKeys,omitempty"`
}

func (i *Installer) readID(path string) string {
	id, _ := os.ReadFile(i.path(path))
	return strings.TrimSpace(string(id))
}

func (i *Installer) sshKeys() map[string]string {
	sums := map[string]string{}
	paths, _ := filepath.Glob(i.path(sshDir + "/ssh_host_*_key.pub")) // the pattern is valid
	for _, path := range paths {
		if key, err := os.ReadFile(path); err == nil {
			sums[filepath.Base(path)] = checksum(key)
		}
	}
	return sums
}

// prepareIdentity records what the copies of this disk must not share. It also replaces D-Bus's copy of the machine ID with a symlink,
// because systemd would fill an empty /etc/machine-id from that copy.
func (i *Installer) prepareIdentity() error {
	i.record.Image = &Image{MachineID: i.readID(machineIDPath), SSHKeys: i.sshKeys()}
	if info, err := os.Lstat(i.path(dbusMachineIDPath)); err != nil || !info.Mode().IsRegular() {
		return nil //nolint:nilerr // the machine has no such copy
	}
	if err := i.System.Remove(dbusMachineIDPath); err != nil {
		return err
	}
	return os.Symlink(machineIDPath, i.path(dbusMachineIDPath))
}

// renewIdentity gives a copy of a prepared disk its own SSH host keys. Only a new machine ID proves that this machine is such a copy. Keys
// that other software has replaced, as cloud-init does, stay.
func (i *Installer) renewIdentity(ctx context.Context) error {
	if i.record == nil || i.record.Image == nil {
		return nil
	}
	image := i.record.Image
	if i.readID(machineIDPath) != image.MachineID && len(image.SSHKeys) > 0 && i.find("ssh-keygen") != "" {
		if err := i.replaceSSHKeys(ctx, image.SSHKeys); err != nil {
			return err
		}
	}
	i.record.Image = nil
	return i.saveRecord()
}

func (i *Installer) replaceSSHKeys(ctx context.Context, shared map[string]string) error {
	for name, sum := range i.sshKeys() {
		if shared[name] != sum {
			continue
		}
		public := filepath.Join(sshDir, name)
		if err := i.System.Remove(strings.TrimSuffix(public, ".pub"), public); err != nil {
			return err
		}
	}
	i.progress("Creating this machine's own SSH host keys.")
	if _, err := i.run(ctx, keygenTimeout, "ssh-keygen", "-A"); err != nil {
		return err
	}
	for _, unit := range []string{"ssh.service", "sshd.service"} {
		verb := "try-restart" // for a server that its socket starts
		if i.System.Run(ctx, "is-enabled", unit) == nil {
			verb = "restart" // it may have failed at a boot without keys
		}
		if i.System.Run(ctx, verb, "--no-block", unit) == nil { // a system has only one of the names
			break
		}
	}
	return nil
}
