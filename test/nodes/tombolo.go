// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"strconv"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The ports on which tombolo host listens, unless its link is reverse:// or ssh://.
const (
	LinkPort        = "8470"
	HostMetricsPort = "8471"
)

// A Setup is what the Tombolo nodes of one cluster share.
type Setup struct {
	Cluster *testbed.Cluster
	// Binary is tombolo.
	Binary string
	// PKIDir has the link's CA. Hosts that join need none.
	PKIDir string
	// Debug lets both processes log at -v=4, and the host of a tls:// link serve its metrics at HostMetricsPort.
	Debug bool
}

// CreateCA creates the link's CA in a directory, which becomes PKIDir.
func (s *Setup) CreateCA(ctx context.Context, dir string) error {
	s.PKIDir = dir
	return s.RunTombolo(ctx, "pki", "init", "--dir", dir)
}

// RunTombolo runs a subcommand that exits by itself.
func (s *Setup) RunTombolo(ctx context.Context, args ...string) error {
	return s.RunBinary(ctx, s.Binary, args...)
}

// RunBinary is RunTombolo for a binary of another version.
func (s *Setup) RunBinary(ctx context.Context, binary string, args ...string) error {
	if out, err := s.Cluster.Command(ctx, binary, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("tombolo %v: %w\n%s", args, err, out)
	}
	return nil
}

func (s *Setup) logFlags() []string {
	if s.Debug {
		return []string{"-v=4"}
	}
	return nil
}

// A Tombolo launches tombolo node and its tombolo host. The link is tls:// unless InProcess, SSHUser or Reverse is set. For the host of
// a pool, see [NewJoiningHost].
type Tombolo struct {
	Setup    *Setup
	NodeName string
	Host     *testbed.Host
	// HostAddress replaces Host for a machine that starts tombolo host by itself, such as a VM.
	HostAddress netip.Addr

	// InProcess runs tombolo node on the host, with the link unix://.
	InProcess bool
	// SSHUser is the login user of the link ssh://, whose server is SSH.
	SSHUser string
	SSH     *testbed.SSHServer
	// Reverse lets the host connect to ListenPort of the cluster's address, or to Endpoint if that is set.
	Reverse    bool
	ListenPort int
	Endpoint   string
	// Joins lets the host of a reverse link get its certificate with a token.
	Joins bool

	// HostBinary, NodeBinary and PKIDir replace the values of Setup.
	HostBinary, NodeBinary string
	PKIDir                 string
	// DataDir is the parent of the host's root and log directories. The default is the directory of Host.
	DataDir string
	// HostArgs and NodeArgs are further flags, which override the launcher's.
	HostArgs, NodeArgs []string
	// HostWrapper is a command that runs tombolo host, for example with fewer capabilities.
	HostWrapper []string
	// HostEnv is added to the environment of tombolo host and of its join, as NAME=VALUE.
	HostEnv []string
	// NodeMachine runs tombolo node in place of the test's network namespace. NodeIP replaces the node's default address.
	NodeMachine *testbed.Host
	NodeIP      netip.Addr
	// Identity replaces the flags of [Tombolo.StaticIdentity].
	Identity []string

	// NodeCommand has the arguments of tombolo node, after [Tombolo.PrepareNode].
	NodeCommand              []string
	HostProcess, NodeProcess *testbed.Process
}

// Target returns the link as the node names it.
func (l *Tombolo) Target() string {
	switch {
	case l.SSHUser != "":
		return "ssh://" + l.SSHUser + "@" + l.hostAddress().String()
	case l.Reverse:
		return "reverse://" + l.NodeName
	case l.InProcess:
		return "unix://" + l.Host.ContainerdSocket()
	}
	return "tls://" + l.LinkAddress()
}

// LinkAddress is where the host of a tls:// link listens.
func (l *Tombolo) LinkAddress() string { return net.JoinHostPort(l.hostAddress().String(), LinkPort) }

// ListenAddress is where the node of a reverse link listens.
func (l *Tombolo) ListenAddress() string {
	return net.JoinHostPort(l.Setup.Cluster.Address().String(), strconv.Itoa(l.ListenPort))
}

// LinkFile returns the path of a file among the link's certificates and keys.
func (l *Tombolo) LinkFile(name string) string { return filepath.Join(l.pkiDir(), name) }

// RootDir is Tombolo's root directory on the host.
func (l *Tombolo) RootDir() string { return filepath.Join(l.dataDir(), "tombolo") }

// LogsDir is the directory of the pods' logs on the host.
func (l *Tombolo) LogsDir() string { return filepath.Join(l.dataDir(), "log", "pods") }

func (l *Tombolo) dataDir() string { return cmp.Or(l.DataDir, l.Host.Dir()) }

func (l *Tombolo) pkiDir() string { return cmp.Or(l.PKIDir, l.Setup.PKIDir) }

func (l *Tombolo) hostAddress() netip.Addr {
	if l.HostAddress.IsValid() {
		return l.HostAddress
	}
	return l.Host.Address()
}
