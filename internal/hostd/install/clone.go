// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

const (
	machineIDPath     = "/etc/machine-id"
	dbusMachineIDPath = "/var/lib/dbus/machine-id"
	sshDir            = "/etc/ssh"
	keyStagingDir     = "/run/tombolo-ssh-keys"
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

// replaceSSHKeys creates new keys before it replaces any, so that neither a failure nor a power cut leaves the machine without keys.
func (i *Installer) replaceSSHKeys(ctx context.Context, shared map[string]string) error {
	i.progress("Creating this machine's own SSH host keys.")
	staging := i.path(keyStagingDir)
	if err := os.RemoveAll(staging); err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	if err := os.MkdirAll(filepath.Join(staging, sshDir), 0o700); err != nil {
		return err
	}
	if _, err := i.run(ctx, keygenTimeout, "ssh-keygen", "-A", "-f", staging); err != nil {
		return err
	}
	current := i.sshKeys()
	for public, sum := range shared {
		if now, exists := current[public]; exists && now != sum {
			continue
		}
		if err := i.replaceSSHKey(public); err != nil {
			return err
		}
	}
	i.restartSSH(ctx)
	return nil
}

// replaceSSHKey installs a staged pair. Its public key comes last, because that shows the pair as replaced. A key of a type that ssh-keygen
// no longer creates is removed.
func (i *Installer) replaceSSHKey(public string) error {
	dir, err := os.OpenRoot(i.path(sshDir))
	if err != nil {
		return err
	}
	defer dir.Close()
	for _, name := range []string{strings.TrimSuffix(public, ".pub"), public} {
		key, err := os.ReadFile(i.path(filepath.Join(keyStagingDir, sshDir, name)))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			err = i.System.Remove(filepath.Join(sshDir, name))
		case err == nil && name == public:
			err = atomicfile.Write(dir, name, "."+name+".new", key, 0o644)
		case err == nil:
			err = atomicfile.Write(dir, name, "."+name+".new", key, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (i *Installer) restartSSH(ctx context.Context) {
	for _, unit := range []string{"ssh.service", "sshd.service"} {
		verb := "try-restart" // for a server that its socket starts
		if i.System.Run(ctx, "is-enabled", unit) == nil {
			verb = "restart" // it may have failed at a boot without keys
		}
		if i.System.Run(ctx, verb, "--no-block", unit) == nil { // a system has only one of the names
			break
		}
	}
}
