// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/test/images"
)

// maxStateDir keeps the paths of sockets below a state directory within the 107 bytes the kernel allows.
const maxStateDir = 60

// Options configure a testbed. The zero value is usable.
type Options struct {
	// StateDir is the directory for everything that the testbed writes. It must not hold a testbed. Empty means a new temporary directory.
	StateDir string
	// Bin is the directory of the binaries. Empty means the directory on the PATH that has kube-apiserver, else the one that
	// tools/cmd/parts names.
	Bin string
	// Log receives progress messages with durations. Nil discards them.
	Log io.Writer
	// Detach lets everything outlive this process. Otherwise the kernel kills the testbed's processes when this process exits.
	Detach bool
	// Images is the image set of the hosts. The zero value suits most tests. With images.MinimalSet, the demo's parts are enough.
	Images images.Set
	// APIServerFlags are added to those of kube-apiserver, where a later one wins.
	APIServerFlags []string
	// ControllerManagerFlags are added to those of kube-controller-manager in the same way.
	ControllerManagerFlags []string
	// FeatureGates are names of feature gates to enable in the control plane.
	FeatureGates []string
	// DualStack adds an IPv6 Service CIDR, and IPv6 addresses for the test's network namespace and for hosts that are not behind NAT.
	DualStack bool
	// IPv6 makes IPv6 the first IP family of the Services, the ordinary nodes and the API server, and their only one unless DualStack is set.
	// The machines have both families.
	IPv6 bool
	// WithoutControlPlane leaves the control plane to the caller, who must sign it with CAFile and CAKeyFile, and call UseServer.
	WithoutControlPlane bool
	// SaveCPU makes the control plane and kubectl use one thread and collect garbage less often, because CPU time limits the speed of the
	// tests. It also gives the control plane its own cgroup, so that other tests cannot starve it. Benchmarks leave it unset, since they
	// report the API server's usage.
	SaveCPU bool
	// ControlPlaneWeight gives the control plane that cgroup also without SaveCPU. It is the cgroup's CPU weight, relative to one host's.
	ControlPlaneWeight int
}

// A Cluster is a running control plane and its hosts.
type Cluster struct {
	id    string
	store *store
	opts  Options // of Start; those of Open have Detach only

	log   io.Writer
	logMu sync.Mutex

	hostsMu sync.Mutex
	hosts   map[string]*Host

	etcdURL        string        // set by Start
	extraAddresses atomic.Uint32 // how many reserveAddress has returned

	internetMu sync.Mutex // held while the internet starts

	archiveMu sync.Mutex
	archive   string // of the images, once it was assembled
	images    imageStore
}

// Start starts a control plane and returns when pods can be created. After an error nothing is left but the log files,
// which the error names. The context bounds the start only.
func Start(ctx context.Context, opts Options) (*Cluster, error) {
	begin := time.Now()
	if os.Geteuid() != 0 {
		return nil, errors.New("starting testbed: it creates namespaces, mounts and cgroups: run as root")
	}
	if err := bypassProxy(); err != nil {
		return nil, err
	}
	bin, err := findBin(ctx, opts.Bin, opts.Images)
	if err != nil {
		return nil, err
	}
	dir, err := makeStateDir(opts.StateDir)
	if err != nil {
		return nil, err
	}
	owner, err := record("owner", os.Getpid())
	if err != nil {
		return nil, err
	}
	st, err := createStore(dir, state{ID: newID(), Owner: owner, Bin: bin})
	if err != nil {
		return nil, err
	}
	c := newCluster(st, opts)
	if err := c.start(ctx); err != nil {
		return nil, errors.Join(err, c.teardown(context.WithoutCancel(ctx)))
	}
	c.progress("control plane", begin)
	return c, nil
}

// Open returns the testbed of a state directory that another process started with Detach. The error wraps os.ErrNotExist if there is none.
// The testbed's processes are not children of this one, but Stop and the methods of Host still work.
func Open(stateDir string) (*Cluster, error) {
	dir, err := filepath.Abs(stateDir)
	if err != nil {
		return nil, fmt.Errorf("opening testbed: %w", err)
	}
	st, err := openStore(dir)
	if err != nil {
		return nil, err
	}
	c := newCluster(st, Options{Detach: true})
	for _, h := range st.get().Hosts {
		c.hosts[h.Name] = &Host{cluster: c, name: h.Name, index: h.Index}
	}
	return c, nil
}

func newCluster(st *store, opts Options) *Cluster {
	log := opts.Log
	if log == nil {
		log = io.Discard
	}
	return &Cluster{id: st.get().ID, store: st, opts: opts, log: log, hosts: map[string]*Host{}}
}

func makeStateDir(dir string) (string, error) {
	if dir == "" {
		made, err := os.MkdirTemp("", tempPrefix)
		if err == nil {
			err = os.Chmod(made, 0o711) // root in a pod's user namespace maps to another UID, and its files are below this directory
		}
		if err != nil {
			return "", fmt.Errorf("creating state directory: %w", err)
		}
		dir = made
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", fmt.Errorf("creating state directory: %w", err)
	}
	if len(dir) > maxStateDir {
		return "", fmt.Errorf("state directory %s: its path is longer than %d bytes, too long for sockets below it", dir, maxStateDir)
	}
	if strings.ContainsAny(dir, " \t\n,:'\"\\") {
		return "", fmt.Errorf("state directory %q: spaces, commas, colons, quotes and backslashes do not work in mount options", dir)
	}
	if err := os.MkdirAll(filepath.Join(dir, "logs"), 0o755); err != nil {
		return "", fmt.Errorf("creating state directory: %w", err)
	}
	return dir, nil
}

func (c *Cluster) start(ctx context.Context) error {
	if err := makeBridge(ctx, c.store); err != nil {
		return err
	}
	if c.HasIPv6() {
		if err := c.addBridgeIPv6(ctx); err != nil {
			return err
		}
	}
	if err := c.createPKI(); err != nil || c.opts.WithoutControlPlane {
		return err
	}
	port, err := freePort()
	if err != nil {
		return err
	}
	if err := c.UseServer("https://" + net.JoinHostPort(c.serverAddress().String(), strconv.Itoa(port))); err != nil {
		return err
	}
	return c.startControlPlane(ctx)
}

// UseServer sets the URL of the API server, and writes the administrator's kubeconfig. It is called once.
func (c *Cluster) UseServer(url string) error {
	if err := c.store.update(func(s *state) { s.Server = url }); err != nil {
		return err
	}
	_, err := c.UserKubeconfig(adminUser, "system:masters")
	return err
}

// Stop stops everything and removes everything but the logs.
func (c *Cluster) Stop(ctx context.Context) error {
	begin := time.Now()
	if err := c.teardown(ctx); err != nil {
		return err
	}
	c.progress("stopping the testbed", begin)
	return nil
}

// StateDir is the directory with everything that the testbed writes.
func (c *Cluster) StateDir() string { return c.store.dir }

// LogDir is the directory with a log file for each process, which stays after Stop.
func (c *Cluster) LogDir() string { return filepath.Join(c.StateDir(), "logs") }

// Bin is the directory of the binaries: kubectl, crictl, ctr and the others.
func (c *Cluster) Bin() string { return c.store.get().Bin }

// Server is the URL of the API server. Hosts and their pods reach it too.
func (c *Cluster) Server() string { return c.store.get().Server }

// Address is the test's address on the hosts' network. A node process uses it as its node address, and hosts dial it.
func (c *Cluster) Address() netip.Addr { return c.addresses().bridge() }

// ServiceCIDR is the CIDR of the ClusterIPs in the cluster's first IP family. Only a host that runs kube-proxy translates these addresses.
func (c *Cluster) ServiceCIDR() netip.Prefix { return c.serviceCIDRs()[0] }

// CAFile is the CA that signs the API server's certificate, all clients' and, with ServingCert, the kubelets'.
func (c *Cluster) CAFile() string { return c.pair("ca").cert }

// CAKeyFile is the private key of CAFile.
func (c *Cluster) CAKeyFile() string { return c.pair("ca").key }

// FreePort returns a TCP port that nothing listens on at the moment, at any address of the test's network namespace.
func (c *Cluster) FreePort() (int, error) { return freePort() }

func (c *Cluster) addresses() addresses { return addresses{c.store.get().Block} }

// progress prints one line about something that took from begin until now.
func (c *Cluster) progress(what string, begin time.Time) {
	c.logMu.Lock()
	defer c.logMu.Unlock()
	fmt.Fprintf(c.log, "testbed: %s, %.1f s\n", what, time.Since(begin).Seconds())
}
