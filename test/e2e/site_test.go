// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	linkPort        = "8470"
	hostMetricsPort = "8471"
	// readyTimeout is for a node to become Ready from nothing, on a machine that is busy with tests.
	readyTimeout = 90 * time.Second
)

// site is a node: a remote host, tombolo host on it and tombolo node next to the control plane. The node has its name.
type site struct {
	env  *environment
	name string
	// inProcess sites run tombolo node alone, on the host, with the host in-process.
	inProcess bool
	// sshUser, if set, gives the host an SSH server instead of tombolo host. It is the login user.
	sshUser string
	// reverse sites have a host behind NAT, which connects to the port listen of tombolo node.
	reverse bool
	listen  int
	// dualStack sites have pods with addresses of both families and a limit on their traffic.
	dualStack bool
	// bare and isolated are the options of testbed.HostOptions.
	bare, isolated bool
	// ownNodeIP gives tombolo node an address that it shares with no other node, as its pod would have. That address is nodeIP.
	ownNodeIP bool
	nodeIP    netip.Addr
	// joins lets the host of such a site get its certificate by a token.
	joins bool
	// hostArgs and nodeArgs are further arguments of tombolo host and tombolo node.
	hostArgs, nodeArgs []string
	// hostWrapper is a wrapper command that runs tombolo host with reduced capabilities.
	hostWrapper []string
	// bootstrap sites get their identity from the cluster, starting with the serviceAccount in the namespace account. If unapproved is set,
	// their CSRs are not approved automatically.
	bootstrap, unapproved bool
	account               string
	serviceAccount        string
	metricsAddress        string
	// hostBinary and nodeBinary replace the binary under test.
	hostBinary, nodeBinary string
	// pki is the site's own directory of link certificates. By default the site uses the shared one.
	pki string

	host               *testbed.Host
	ssh                *testbed.SSHServer
	connection         *grpc.ClientConn
	runtime            runtimeapi.RuntimeServiceClient
	nodeCommand        []string
	hostProc, nodeProc *testbed.Process
}

func (e *environment) newSite(name string) *site { return &site{env: e, name: name} }

// ownSite starts a site for one test, whose host is removed after it.
func (e *environment) ownSite(t *testing.T, name string, hostArgs ...string) *site {
	t.Helper()
	s := e.newSite(name)
	s.hostArgs = hostArgs
	s.startFor(t)
	return s
}

// startFor starts a site for one test.
func (s *site) startFor(t *testing.T) {
	t.Helper()
	s.closeAfter(t)
	must(t, s.start(t.Context()))
}

// closeAfter stops the site's node and removes its host after the test. Another host may get the address next, to which the node would
// connect.
func (s *site) closeAfter(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		if s.nodeProc != nil {
			must(t, s.nodeProc.Kill())
		}
		if err := s.close(); err != nil {
			t.Error(err)
		}
		if s.host != nil {
			must(t, s.host.Remove(context.WithoutCancel(t.Context())))
		}
	})
}

// start brings everything of the site up and waits until the node is Ready.
func (s *site) start(ctx context.Context) error {
	if err := s.startMachine(ctx); err != nil {
		return err
	}
	if err := s.startNode(); err != nil {
		return err
	}
	if s.joins {
		if err := runJoinCommand(ctx, s); err != nil {
			return err
		}
		if err := s.startHost(); err != nil {
			return err
		}
	}
	return s.awaitReady(ctx)
}

// startMachine starts the host and its processes.
func (s *site) startMachine(ctx context.Context) error {
	var err error
	options := testbed.HostOptions{BehindNAT: s.reverse, DualStack: s.dualStack, Bare: s.bare, Isolated: s.isolated}
	if s.host, err = s.env.cluster.AddHost(ctx, s.name, options); err != nil {
		return err
	}
	if err := s.attach(); err != nil {
		return err
	}
	if s.sshUser != "" {
		if s.ssh, err = s.host.StartSSH(ctx); err != nil {
			return err
		}
	}
	if err := s.prepareNode(ctx); err != nil {
		return err
	}
	if !s.inProcess && s.sshUser == "" {
		return s.startHost()
	}
	return nil
}

// attach prepares the test's access to the host: the directory for marks and a CRI client.
func (s *site) attach() (err error) {
	if err := os.MkdirAll(s.marks(), 0o755); err != nil {
		return err
	}
	s.connection, err = grpc.NewClient("unix://"+s.host.ContainerdSocket(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	s.runtime = runtimeapi.NewRuntimeServiceClient(s.connection)
	return nil
}

// prepareNode creates certificates and assembles the command line of tombolo node.
func (s *site) prepareNode(ctx context.Context) error {
	c := s.env.cluster
	address := c.Address()
	if s.inProcess {
		address = s.host.Address()
	}
	if s.ownNodeIP {
		if err := s.addNodeIP(ctx); err != nil {
			return err
		}
		address = s.nodeIP
	}
	identity, err := s.identityFlags(ctx, address)
	if err != nil {
		return err
	}
	port := 10250
	if !s.inProcess { // they share an address with other nodes
		if port, err = c.FreePort(); err != nil {
			return err
		}
	}
	s.nodeCommand = append([]string{
		"node", "--name", s.name, "--node-ip", address.String(), "--port", strconv.Itoa(port), "--register-with-taints=", "-v=4",
	}, identity...)
	if s.inProcess {
		s.nodeCommand = append(s.nodeCommand, "--host", "unix://"+s.host.ContainerdSocket(),
			"--root-dir", s.rootDir(), "--pod-logs-dir", s.logsDir(), keepImages)
		s.nodeCommand = append(s.nodeCommand, s.nodeArgs...)
		return nil
	}
	if s.sshUser != "" {
		s.nodeCommand = append(append(s.nodeCommand, sshArgs(s)...), s.nodeArgs...)
		return nil
	}
	if s.joins {
		return prepareJoining(s)
	}
	asHost := []string{"pki", "host", "--dir", s.pkiDir(), "--name", s.name, "--address", s.host.Address().String()}
	way := []string{"--host", s.target()}
	if s.reverse {
		if s.listen, err = c.FreePort(); err != nil {
			return err
		}
		asHost = asHost[:len(asHost)-2]
		way = []string{"--host", s.target(), "--listen", s.listenAddress()}
	}
	for _, args := range [][]string{asHost, {"pki", "node", "--dir", s.pkiDir(), "--name", s.name}} {
		if err := s.env.runBinary(ctx, cmp.Or(s.nodeBinary, s.env.binary), args...); err != nil {
			return err
		}
	}
	s.nodeCommand = append(append(s.nodeCommand, way...),
		"--host-ca-file", s.linkFile("ca.crt"), "--host-cert-file", s.linkFile("node-"+s.name+".crt"),
		"--host-key-file", s.linkFile("node-"+s.name+".key"))
	s.nodeCommand = append(s.nodeCommand, s.nodeArgs...)
	return nil
}

// addNodeIP adds an address to the testbed's bridge. The machines' network has four /24s, and the hosts use only the first.
func (s *site) addNodeIP(ctx context.Context) error {
	c, address := s.env.cluster, s.host.Address().As4()
	address[2]++
	s.nodeIP = netip.AddrFrom4(address)
	const script = `set -- "$1" $(ip -brief address show to "$2"); ip address replace "$1" dev "$2"`
	if out, err := c.Command(ctx, "sh", "-ec", script, "sh", s.nodeIP.String(), c.Address().String()).CombinedOutput(); err != nil {
		return fmt.Errorf("adding the address of node %s: %w: %s", s.name, err, out)
	}
	return nil
}

// identityFlags returns the flags for the node's identity, its serving certificate and its client authentication.
func (s *site) identityFlags(ctx context.Context, address netip.Addr) ([]string, error) {
	if s.bootstrap {
		return bootstrapFlags(ctx, s)
	}
	c := s.env.cluster
	kubeconfig, err := c.NodeKubeconfig(s.name)
	if err != nil {
		return nil, err
	}
	cert, key, err := c.ServingCert(s.name, address, netip.MustParseAddr("127.0.0.1"))
	if err != nil {
		return nil, err
	}
	return []string{
		"--kubeconfig", kubeconfig, "--tls-cert-file", cert, "--tls-private-key-file", key, "--client-ca-file", c.CAFile(),
	}, nil
}

// keepImages disables image garbage collection, because later tests need the images even if the disk is nearly full.
const keepImages = "--image-gc-high-threshold=100"

func (s *site) rootDir() string             { return filepath.Join(s.host.Dir(), "tombolo") }
func (s *site) logsDir() string             { return filepath.Join(s.host.Dir(), "log", "pods") }
func (s *site) pkiDir() string              { return cmp.Or(s.pki, s.env.pki) }
func (s *site) linkFile(name string) string { return filepath.Join(s.pkiDir(), name) }
func (s *site) linkAddress() string         { return net.JoinHostPort(s.host.Address().String(), linkPort) }

// listenAddress is where the host of a reverse site connects to.
func (s *site) listenAddress() string {
	return net.JoinHostPort(s.env.cluster.Address().String(), strconv.Itoa(s.listen))
}

// marks is a directory that the host and the test share, for files that pods write.
func (s *site) marks() string { return filepath.Join(s.host.Dir(), "marks") }

// startHost starts tombolo host.
func (s *site) startHost() (err error) {
	command := append(slices.Clone(s.hostWrapper), cmp.Or(s.hostBinary, s.env.binary))
	way := []string{"--listen", s.linkAddress(), "--metrics-address", net.JoinHostPort(s.host.Address().String(), hostMetricsPort)}
	if s.reverse {
		way = []string{"--connect", s.listenAddress()}
	}
	known := []string{"--tls-cert-file", s.linkFile("host-" + s.name + ".crt"), "--tls-private-key-file", s.linkFile("host-" + s.name + ".key"),
		"--client-ca-file", s.linkFile("ca.crt")}
	if s.joins {
		known = nil
	}
	s.hostProc, err = s.host.Run("tombolo-host", s.host.Command(context.Background(), command[0], slices.Concat(command[1:], []string{"host",
		"--containerd", s.host.ContainerdSocket(), "--root", s.rootDir(), "--pod-logs-dir", s.logsDir(),
		"-v=4", keepImages}, known, way, s.hostArgs)...))
	return err
}

// startNode starts tombolo node.
func (s *site) startNode() (err error) {
	const program = "tombolo-node"
	binary := cmp.Or(s.nodeBinary, s.env.binary)
	if s.inProcess {
		s.nodeProc, err = s.host.Run(program, s.host.Command(context.Background(), binary, s.nodeCommand...))
	} else {
		s.nodeProc, err = s.env.cluster.Run(s.name+"-"+program, s.env.cluster.Command(context.Background(), binary, s.nodeCommand...))
	}
	return err
}

func (s *site) close() error {
	if s.connection == nil {
		return nil
	}
	return s.connection.Close()
}

// awaitReady waits until the node is Ready.
func (s *site) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for {
		condition, err := s.readyCondition(ctx)
		if err == nil && condition.Status == v1.ConditionTrue {
			return nil
		}
		select {
		case <-s.nodeProc.Done():
			return fmt.Errorf("tombolo node ended: %w; log %s:\n%s", s.nodeProc.Err(), s.nodeProc.LogFile(), s.nodeProc.LogTail(10))
		case <-ctx.Done():
			return fmt.Errorf("node %s is not Ready: %w, condition %+v; log %s:\n%s", s.name, err, condition, s.nodeProc.LogFile(), s.nodeProc.LogTail(10))
		case <-time.After(pollInterval):
		}
	}
}

// readyCondition is the node's condition Ready as the API has it.
func (s *site) readyCondition(ctx context.Context) (v1.NodeCondition, error) {
	node, err := s.env.cluster.Client().CoreV1().Nodes().Get(ctx, s.name, metav1.GetOptions{})
	if err != nil {
		return v1.NodeCondition{}, err
	}
	for _, c := range node.Status.Conditions {
		if c.Type == v1.NodeReady {
			return c, nil
		}
	}
	return v1.NodeCondition{}, errors.New("the node has no condition Ready")
}

// killNode kills tombolo node with SIGKILL.
func (s *site) killNode(t *testing.T) {
	t.Helper()
	must(t, s.nodeProc.Kill())
}

// restartNode starts tombolo node after it was killed.
func (s *site) restartNode(t *testing.T) {
	t.Helper()
	must(t, s.startNode())
}
