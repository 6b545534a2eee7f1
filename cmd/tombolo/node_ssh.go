// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/link/sshdial"
	"github.com/tombolo-dev/tombolo/link/sshlink"
)

// addSSHFlags registers the flags for an ssh:// link.
func (o *nodeOptions) addSSHFlags(fs *pflag.FlagSet) {
	s := &o.Host.SSH
	fs.StringSliceVar(&s.HostKeys.KnownFiles, "host-ssh-known-hosts", nil, "OpenSSH known_hosts files with the keys of the host and of "+
		"every jump host"+onlySSH)
	fs.StringSliceVar(&s.HostKeys.Pinned, "host-ssh-host-key", nil, "pinned host key, instead of a known_hosts file: a fingerprint "+
		"(SHA256:...) or a public key (ssh-ed25519 AAAA...)"+onlySSH)
	fs.StringVar(&s.Identity.KeyFile, "host-ssh-key-file", "", "private key for SSH authentication"+onlySSH)
	fs.StringVar(&s.Identity.CertFile, "host-ssh-cert-file", "", "optional OpenSSH certificate for --host-ssh-key-file"+onlySSH)
	fs.StringVar(&s.Identity.AgentSocket, "host-ssh-agent", "", "socket of an SSH agent to authenticate with, instead of "+
		"--host-ssh-key-file"+onlySSH)
	fs.StringSliceVar(&o.sshJumps, "host-ssh-jump", nil, "comma-separated jump hosts, as user@host[:port], in the order of connection"+onlySSH)
	fs.StringVar(&s.BinaryDir, "host-ssh-binary-dir", "", "directory with binaries named tombolo-linux-ARCH, one of which the node "+
		"process uploads if the host has a different CPU architecture"+onlySSH)
	fs.StringVar(&s.CacheDir, "host-ssh-cache-dir", sshdial.DefaultCacheDir, "directory on the host to which the tombolo binary is "+
		"uploaded"+onlySSH)
	fs.BoolVar(&s.Sudo, "host-ssh-sudo", false, "use sudo, which must be passwordless, to run Tombolo as root on the host"+onlySSH)
	fs.StringVar(&s.Containerd, "host-containerd", defaultContainerdSocket, "containerd socket on the host"+onlySSH)
	fs.StringVar(&s.Policy, "host-policy", "", "HostPolicy file on the host that restricts what pods may do there"+onlySSH)
}

// checkSSH parses the flags for an ssh:// link and returns all errors.
func (o *nodeOptions) checkSSH() []error {
	s := &o.Host.SSH
	s.Verbosity = o.log.verbosity
	var problems []error
	add := func(err error) { problems = append(problems, err) }
	if len(s.HostKeys.KnownFiles) == 0 && len(s.HostKeys.Pinned) == 0 {
		add(errors.New("--host-ssh-known-hosts or --host-ssh-host-key is required: set a file with the host key (create one with ssh-keyscan and verify it against the host), or the key's fingerprint"))
	}
	for _, text := range s.HostKeys.Pinned {
		if _, err := sshdial.ParsePinnedKey(text); err != nil {
			add(fmt.Errorf("--host-ssh-host-key: %w", err))
		}
	}
	switch {
	case s.Identity.KeyFile == "" && s.Identity.AgentSocket == "":
		add(errors.New("--host-ssh-key-file or --host-ssh-agent is required: set one of them to authenticate"))
	case s.Identity.KeyFile != "" && s.Identity.AgentSocket != "":
		add(errors.New("--host-ssh-key-file and --host-ssh-agent are mutually exclusive: omit one of them"))
	case s.Identity.KeyFile == "" && s.Identity.CertFile != "":
		add(errors.New("--host-ssh-cert-file requires --host-ssh-key-file; an agent provides its own certificates: omit it"))
	}
	for _, text := range o.sshJumps {
		jump, err := sshlink.ParseAddress(text)
		if err != nil {
			add(fmt.Errorf("--host-ssh-jump: %w", err))
		}
		s.Jumps = append(s.Jumps, jump)
	}
	if len(o.sshJumps) > 0 && len(s.HostKeys.KnownFiles) == 0 && len(s.HostKeys.Pinned) > 0 {
		add(errors.New("--host-ssh-known-hosts is required with --host-ssh-jump and must contain the key of every jump host"))
	}
	if err := sshdial.CheckCacheDir(s.CacheDir); err != nil {
		add(fmt.Errorf("--host-ssh-cache-dir: %w", err))
	}
	return slices.Concat(problems, checkAbsolute("host-containerd", s.Containerd),
		errorIf(s.Policy != "" && !filepath.IsAbs(s.Policy), "--host-policy %q: must be an absolute path on the host", s.Policy))
}
