// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"cmp"
	"context"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// JoinValidity is the lifetime of the certificate that a node issues to its joining host. It is the shortest one allowed.
const JoinValidity = 3 * time.Minute

const kubeletPort = 10250

// PrepareNode creates the certificates of both ends, and sets NodeCommand.
func (l *Tombolo) PrepareNode(ctx context.Context) error {
	port, err := l.kubeletAPIPort()
	if err != nil {
		return err
	}
	identity := l.Identity
	if identity == nil {
		if identity, err = l.StaticIdentity(); err != nil {
			return err
		}
	}
	link, err := l.prepareLink(ctx)
	if err != nil {
		return err
	}
	own := []string{
		"node", "--name", l.NodeName, "--node-ip", l.nodeAddress().String(), "--port", strconv.Itoa(port), "--register-with-taints=",
		"--host", l.Target(),
	}
	l.NodeCommand = slices.Concat(own, l.Setup.logFlags(), identity, link, l.NodeArgs)
	return nil
}

// StartNodeProcess starts tombolo node with NodeCommand, and does not wait for the Node.
func (l *Tombolo) StartNodeProcess() (err error) {
	ctx, binary, cluster := context.Background(), l.nodeBinary(), l.Setup.Cluster
	if l.InProcess {
		l.NodeProcess, err = l.Host.Run("tombolo-node", l.Host.Command(ctx, binary, l.NodeCommand...))
		return err
	}
	command := cluster.Command
	if l.NodeMachine != nil {
		command = l.NodeMachine.Command
	}
	l.NodeProcess, err = cluster.Run(l.NodeName+"-tombolo-node", command(ctx, binary, l.NodeCommand...))
	return err
}

// StaticIdentity issues a kubeconfig and a serving certificate for the node, and returns the flags that name them.
func (l *Tombolo) StaticIdentity() ([]string, error) {
	c := l.Setup.Cluster
	kubeconfig, err := c.NodeKubeconfig(l.NodeName)
	if err != nil {
		return nil, err
	}
	cert, key, err := c.ServingCert(l.NodeName, l.nodeAddress(), netip.MustParseAddr("127.0.0.1"))
	if err != nil {
		return nil, err
	}
	return []string{"--kubeconfig", kubeconfig, "--tls-cert-file", cert, "--tls-private-key-file", key, "--client-ca-file", c.CAFile()}, nil
}

// JoinDir has the CA and the tokens of a node whose host joins.
func (l *Tombolo) JoinDir() string {
	return filepath.Join(l.Setup.Cluster.StateDir(), "join-"+l.NodeName)
}

// SSHCacheDir is where an ssh:// node uploads the binary. It is below /var, which each host has for itself, unlike the home of root.
func (l *Tombolo) SSHCacheDir() string { return filepath.Join("/var/lib", l.SSHUser, "tombolo-cache") }

func (l *Tombolo) nodeBinary() string { return cmp.Or(l.NodeBinary, l.Setup.Binary) }

func (l *Tombolo) nodeAddress() netip.Addr {
	switch {
	case l.NodeIP.IsValid():
		return l.NodeIP
	case l.InProcess:
		return l.hostAddress()
	}
	return l.Setup.Cluster.Address()
}

// kubeletAPIPort returns a free port for a node that shares the test's network namespace with other nodes.
func (l *Tombolo) kubeletAPIPort() (int, error) {
	if l.InProcess || l.NodeMachine != nil {
		return kubeletPort, nil
	}
	return l.Setup.Cluster.FreePort()
}

// prepareLink returns the node's flags for the kind of link.
func (l *Tombolo) prepareLink(ctx context.Context) (flags []string, err error) {
	switch {
	case l.InProcess:
		return []string{"--root-dir", l.RootDir(), "--pod-logs-dir", l.LogsDir(), keepImages}, nil
	case l.SSHUser != "":
		return l.sshFlags(), nil
	case l.Reverse:
		if l.ListenPort, err = l.Setup.Cluster.FreePort(); err != nil {
			return nil, err
		}
		flags = []string{"--listen", l.ListenAddress()}
	}
	if l.Joins {
		return append(flags, "--join-dir", l.JoinDir(), "--join-validity", JoinValidity.String()), nil
	}
	if err := l.issueLinkCertificates(ctx); err != nil {
		return nil, err
	}
	return append(flags,
		"--host-ca-file", l.LinkFile("ca.crt"),
		"--host-cert-file", l.LinkFile("node-"+l.NodeName+".crt"),
		"--host-key-file", l.LinkFile("node-"+l.NodeName+".key"),
	), nil
}

func (l *Tombolo) sshFlags() []string {
	return []string{
		"--host-ssh-key-file", l.SSH.KeyFile,
		"--host-ssh-known-hosts", l.SSH.KnownHosts,
		"--host-ssh-sudo=" + strconv.FormatBool(l.SSHUser != "root"),
		"--host-ssh-cache-dir", l.SSHCacheDir(),
		"--host-containerd", l.Host.ContainerdSocket(),
		"--root-dir", l.RootDir(),
		"--pod-logs-dir", l.LogsDir(),
		keepImages,
	}
}

func (l *Tombolo) issueLinkCertificates(ctx context.Context) error {
	forHost := []string{"pki", "host", "--dir", l.pkiDir(), "--name", l.NodeName}
	if !l.Reverse {
		forHost = append(forHost, "--address", l.hostAddress().String())
	}
	if err := l.Setup.RunBinary(ctx, l.nodeBinary(), forHost...); err != nil {
		return err
	}
	return l.Setup.RunBinary(ctx, l.nodeBinary(), "pki", "node", "--dir", l.pkiDir(), "--name", l.NodeName)
}
