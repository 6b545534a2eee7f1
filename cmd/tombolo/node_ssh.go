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
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// sshOptions are the flags for an ssh:// link.
type sshOptions struct {
	knownHosts []string
	hostKeys   []string
	keyFile    string
	certFile   string
	agent      string
	jumps      []string
	binaryDir  string
	cacheDir   string
	sudo       bool
	containerd string
	policy     string
}

func (o *sshOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringSliceVar(&o.knownHosts, "host-ssh-known-hosts", nil, "OpenSSH known_hosts files with the keys of the host and of every jump "+
		"host"+onlySSH)
	fs.StringSliceVar(&o.hostKeys, "host-ssh-host-key", nil, "pinned host key, instead of a known_hosts file: a fingerprint (SHA256:...) "+
		"or a public key (ssh-ed25519 AAAA...)"+onlySSH)
	fs.StringVar(&o.keyFile, "host-ssh-key-file", "", "private key for SSH authentication"+onlySSH)
	fs.StringVar(&o.certFile, "host-ssh-cert-file", "", "optional OpenSSH certificate for --host-ssh-key-file"+onlySSH)
	fs.StringVar(&o.agent, "host-ssh-agent", "", "socket of an SSH agent to authenticate with, instead of --host-ssh-key-file"+onlySSH)
	fs.StringSliceVar(&o.jumps, "host-ssh-jump", nil, "comma-separated jump hosts, as user@host[:port], in the order of connection"+onlySSH)
	fs.StringVar(&o.binaryDir, "host-ssh-binary-dir", "", "directory with binaries named tombolo-linux-ARCH, one of which the node "+
		"process uploads if the host has a different CPU architecture"+onlySSH)
	fs.StringVar(&o.cacheDir, "host-ssh-cache-dir", sshdial.DefaultCacheDir, "directory on the host to which the tombolo binary is "+
		"uploaded"+onlySSH)
	fs.BoolVar(&o.sudo, "host-ssh-sudo", false, "use sudo, which must be passwordless, to run Tombolo as root on the host"+onlySSH)
	fs.StringVar(&o.containerd, "host-containerd", defaultContainerdSocket, "containerd socket on the host"+onlySSH)
	fs.StringVar(&o.policy, "host-policy", "", "HostPolicy file on the host that restricts what pods may do there"+onlySSH)
}

// validate parses the flags for an ssh:// link and returns all errors.
func (o *sshOptions) validate(verbosity int) (hostconn.SSH, []error) {
	s := hostconn.SSH{
		HostKeys:  sshlink.HostKeys{KnownFiles: o.knownHosts, Pinned: o.hostKeys},
		Identity:  sshlink.Identity{KeyFile: o.keyFile, CertFile: o.certFile, AgentSocket: o.agent},
		BinaryDir: o.binaryDir, CacheDir: o.cacheDir, Sudo: o.sudo, Containerd: o.containerd, Policy: o.policy, Verbosity: verbosity,
	}
	var problems []error
	add := func(err error) { problems = append(problems, err) }
	if len(o.knownHosts) == 0 && len(o.hostKeys) == 0 {
		add(errors.New("--host-ssh-known-hosts or --host-ssh-host-key is required: set a file with the host key (create one with ssh-keyscan and verify it against the host), or the key's fingerprint"))
	}
	for _, text := range o.hostKeys {
		if _, err := sshdial.ParsePinnedKey(text); err != nil {
			add(fmt.Errorf("--host-ssh-host-key: %w", err))
		}
	}
	switch {
	case o.keyFile == "" && o.agent == "":
		add(errors.New("--host-ssh-key-file or --host-ssh-agent is required: set one of them to authenticate"))
	case o.keyFile != "" && o.agent != "":
		add(errors.New("--host-ssh-key-file and --host-ssh-agent are mutually exclusive: omit one of them"))
	case o.keyFile == "" && o.certFile != "":
		add(errors.New("--host-ssh-cert-file requires --host-ssh-key-file; an agent provides its own certificates: omit it"))
	}
	for _, text := range o.jumps {
		jump, err := sshlink.ParseAddress(text)
		if err != nil {
			add(fmt.Errorf("--host-ssh-jump: %w", err))
		}
		s.Jumps = append(s.Jumps, jump)
	}
	if len(o.jumps) > 0 && len(o.knownHosts) == 0 && len(o.hostKeys) > 0 {
		add(errors.New("--host-ssh-known-hosts is required with --host-ssh-jump and must contain the key of every jump host"))
	}
	if err := sshdial.CheckCacheDir(o.cacheDir); err != nil {
		add(fmt.Errorf("--host-ssh-cache-dir: %w", err))
	}
	return s, slices.Concat(problems, checkAbsolute("host-containerd", o.containerd),
		errorIf(o.policy != "" && !filepath.IsAbs(o.policy), "--host-policy %q: must be an absolute path on the host", o.policy))
}
