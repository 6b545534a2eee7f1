// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/link/sshdial"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

func (o *nodeOptions) checkHost() (target link.Target, ssh hostconn.SSH, problems []error) {
	if o.host == "" {
		return target, ssh, []error{errors.New("--host is required: set tls://host:port (a tombolo host), ssh://user@host (a machine with an SSH server), reverse://name (a tombolo host that dials this process) or unix:///run/containerd/containerd.sock (this machine)")}
	}
	target, err := link.ParseTarget(o.host)
	if err != nil {
		return target, ssh, []error{fmt.Errorf("--host: %w", err)}
	}
	problems = o.unusedHostFlags(target.Scheme)
	if target.Scheme == link.SchemeTLS || target.Scheme == link.SchemeReverse {
		return target, ssh, append(problems, o.checkLinkFiles()...)
	}
	problems = slices.Concat(problems, checkAbsolute("root-dir", o.rootDir), checkAbsolute("pod-logs-dir", o.podLogsDir), o.hostSettings.Check())
	if target.Scheme == link.SchemeSSH {
		var found []error
		ssh, found = o.ssh.validate(o.log.verbosity)
		problems = append(problems, found...)
	}
	return target, ssh, problems
}

// unusedHostFlags rejects flags that are set but apply only to other link types.
func (o *nodeOptions) unusedHostFlags(scheme string) (problems []error) {
	const withCertificates, withoutProcess, ssh = "tls:// or reverse://", "unix:// or ssh://", "ssh://"
	type linkFlag struct {
		name, links string
		set         bool
	}
	flags := []linkFlag{
		{"host-ca-file", withCertificates, o.hostFiles.CAFile != ""}, {"host-cert-file", withCertificates, o.hostFiles.CertFile != ""},
		{"host-key-file", withCertificates, o.hostFiles.KeyFile != ""}, {"host-server-name", "tls://", o.serverName != ""},
		{"listen", "reverse://", o.hostListen != defaultHostListen}, {"join-dir", "reverse://", o.join.dir != ""},
		{"join-validity", "reverse://", o.join.validity != defaultJoinValidity},
		{"root-dir", withoutProcess, o.rootDir != "" && o.rootDir != defaultRootDir},
		{"pod-logs-dir", withoutProcess, o.podLogsDir != "" && o.podLogsDir != defaultPodLogsDir},
		{"host-ssh-known-hosts", ssh, len(o.ssh.knownHosts) > 0}, {"host-ssh-host-key", ssh, len(o.ssh.hostKeys) > 0},
		{"host-ssh-key-file", ssh, o.ssh.keyFile != ""}, {"host-ssh-cert-file", ssh, o.ssh.certFile != ""},
		{"host-ssh-agent", ssh, o.ssh.agent != ""}, {"host-ssh-jump", ssh, len(o.ssh.jumps) > 0},
		{"host-ssh-binary-dir", ssh, o.ssh.binaryDir != ""}, {"host-ssh-cache-dir", ssh, o.ssh.cacheDir != sshdial.DefaultCacheDir},
		{"host-ssh-sudo", ssh, o.ssh.sudo}, {"host-containerd", ssh, o.ssh.containerd != defaultContainerdSocket},
		{"host-policy", ssh, o.ssh.policy != ""},
	}
	for _, changed := range o.hostSettings.Changed() {
		flags = append(flags, linkFlag{changed.Name, withoutProcess, true})
	}
	for _, flag := range flags {
		if flag.set && !strings.Contains(flag.links, scheme+"://") {
			problems = append(problems, fmt.Errorf("--%s applies only to %s, but --host is %s: omit it", flag.name, flag.links, cmp.Or(o.host, "reverse:// in a pool")))
		}
	}
	return problems
}

// checkLinkFiles validates the flags of the mTLS links, tls:// and reverse://.
func (o *nodeOptions) checkLinkFiles() []error {
	_, notIP := netip.ParseAddr(o.serverName)
	problems := slices.Concat(
		checkListenAddress("listen", o.hostListen),
		errorIf(notIP != nil && strings.ContainsAny(o.serverName, ":/@ "),
			"--host-server-name %q: must be a DNS name or an IP address, without a port", o.serverName),
	)
	if o.join.dir != "" {
		return append(problems, o.join.check(o.hostFiles)...)
	}
	const required = "%s is required for tls:// and reverse://: %s"
	return slices.Concat(problems,
		errorIf(o.hostFiles.CAFile == "", required, "--host-ca-file", "use the ca.crt created by tombolo pki init"),
		errorIf(o.hostFiles.CertFile == "", required, "--host-cert-file", "create a certificate with tombolo pki node"),
		errorIf(o.hostFiles.KeyFile == "", required, "--host-key-file", "use the key that was created with the certificate"),
	)
}

const (
	defaultJoinValidity = 30 * 24 * time.Hour
	// minJoinValidity leaves the host enough time to renew its certificate.
	minJoinValidity = 3 * time.Minute
	maxJoinValidity = 365 * 24 * time.Hour
)

// joinOptions are the flags for hosts that get their certificate from the node with a join token.
type joinOptions struct {
	dir      string
	validity time.Duration
}

func (o *joinOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.dir, "join-dir", "", "persistent, private directory for the node process's CA, join tokens and records of issued "+
		"certificates. The host then joins with a token from 'tombolo token create', so omit --host-ca-file, --host-cert-file and "+
		"--host-key-file"+onlyReverse)
	fs.DurationVar(&o.validity, "join-validity", defaultJoinValidity, "lifetime of the certificate that a host receives when it joins "+
		"with a token; the host renews the certificate when a third of its lifetime is left"+onlyReverseOrPool)
}

// check rejects invalid and conflicting flags.
func (o *joinOptions) check(files link.Files) []error {
	return slices.Concat(
		checkAbsolute("join-dir", o.dir),
		o.checkValidity(),
		errorIf(files.CAFile != "" || files.CertFile != "" || files.KeyFile != "",
			"--join-dir provides the link's certificates: omit --host-ca-file, --host-cert-file and --host-key-file"),
	)
}

func (o *joinOptions) checkValidity() []error {
	return errorIf(o.validity < minJoinValidity || o.validity > maxJoinValidity,
		"--join-validity %s: must be at least %s and at most %s", o.validity, minJoinValidity, maxJoinValidity)
}

// nodeOfflineOptions are the offline flags of "tombolo node".
type nodeOfflineOptions provider.Offline

func (o *nodeOfflineOptions) addFlags(fs *pflag.FlagSet) {
	fs.BoolVar(&o.Enabled, "offline", false, "store a checkpoint of the pods on the host, so that the host can restart containers and "+
		"pods while it is disconnected from the cluster. Requires --offline-max on the host, and is not supported if --host starts "+
		"with ssh:// or unix://")
	fs.BoolVar(&o.PersistSecrets, "offline-persist-secrets", false, "let the host store the Secrets of its pods, encrypted, on its disk, "+
		"so that those pods can start if the host reboots while it is disconnected from the cluster; requires --offline-key-file on "+
		"the host")
}

func (o *nodeOfflineOptions) check(scheme string) []error {
	return slices.Concat(
		errorIf(o.Enabled && (scheme == link.SchemeSSH || scheme == link.SchemeUnix),
			"--offline needs a host process that outlives the link, but with %s:// that process exits with the node: use tls:// or reverse://, or omit the flag", scheme),
		errorIf(o.PersistSecrets && !o.Enabled, "--offline-persist-secrets requires --offline: set both or neither"),
	)
}
