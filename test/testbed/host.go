// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Host simulates a remote machine that runs containerd and nothing else.
type Host struct {
	cluster *Cluster
	name    string
	index   uint32
	opts    HostOptions
	gateway *Host // the internet, or nil if the default route points to the test's network namespace

	pullProgressTimeout time.Duration
}

// HostOptions configure a host.
type HostOptions struct {
	// WithoutContainerd leaves containerd stopped, as on a machine that has just booted. Images are imported regardless.
	WithoutContainerd bool
	// WithoutImages skips the import of the images, for a host that runs no pod.
	WithoutImages bool
	// Registry is the URL of a mirror for registry.k8s.io, or "" for none. The images are imported regardless; the mirror serves pods that
	// always pull.
	Registry string
	// Pause is containerd's sandbox image, or "" for that of the test images.
	Pause string
	// BehindNAT puts the host behind a NAT router that allows only outbound connections. Address is then the router's address.
	BehindNAT bool
	// DualStack gives pods an additional IPv6 address, to which only the host has a route, and applies their bandwidth annotations. The
	// kernel needs IPv6, ifb and tbf. In a cluster with IPv6, the test's network namespace has a route to these addresses too. In one
	// without IPv4, pods get only the IPv6 address.
	DualStack bool
	// Internet makes the testbed's internet the host's default gateway and resolver, in place of this machine's. Bare and
	// Isolated imply it.
	Internet bool
	// Bare omits everything that a pod network needs: containerd's conf_dir and bin_dirs are empty, IP forwarding is off, and iptables and
	// nft cannot be run on the host.
	Bare bool
	// WithoutCNIConfig leaves containerd's conf_dir empty, for a CNI that writes its own configuration.
	WithoutCNIConfig bool
	// Isolated omits all routes between the host's pods and the cluster's pod and Service CIDRs, in both directions.
	Isolated bool
	// Fleet implies Bare and Isolated, and gives the host no pod CIDR of the testbed. A testbed has room for over 200 such hosts.
	Fleet bool
}

// hostName matches a valid host name. It must be a DNS label, because it names the host, a cgroup and usually a node.
var hostName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$`)

// AddHost creates a host and returns when its containerd is ready and has the test images.
func (c *Cluster) AddHost(ctx context.Context, name string, opts HostOptions) (*Host, error) {
	begin := time.Now()
	if err := requireDiskSpace(c.StateDir()); err != nil {
		return nil, err
	}
	first, last := uint32(1), uint32(maxHosts)
	if opts.Fleet {
		opts.Bare, opts.Isolated = true, true
		first, last = maxHosts+1, maxFleetHosts
	}
	var gateway *Host
	if opts.Internet || opts.Bare || opts.Isolated {
		var err error
		if gateway, err = c.internet(ctx); err != nil {
			return nil, err
		}
	}
	h, err := c.reserveIndex(name, first, last)
	if err != nil {
		return nil, err
	}
	h.opts, h.gateway = opts, gateway
	err = h.create(ctx)
	if err == nil && opts.Registry != "" {
		err = h.writeRegistryConfig(opts.Registry)
	}
	if err == nil && !opts.WithoutImages {
		err = c.images.provide(ctx, h)
	} else if err == nil && !opts.WithoutContainerd {
		err = h.StartContainerd(ctx)
	}
	if err == nil && opts.WithoutContainerd {
		err = h.StopContainerd(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("adding host %s: %w", name, err), h.Remove(context.WithoutCancel(ctx)))
	}
	c.progress("host "+name+" at "+h.Address().String(), begin)
	return h, nil
}

// reserveHost records a host under a free index that has a pod CIDR.
func (c *Cluster) reserveHost(name string) (*Host, error) { return c.reserveIndex(name, 1, maxHosts) }

// reserveIndex records a host under the lowest free index from first to last.
func (c *Cluster) reserveIndex(name string, first, last uint32) (*Host, error) {
	if !hostName.MatchString(name) {
		return nil, fmt.Errorf("host name %q: want at most 32 lower case letters, digits and dashes", name)
	}
	c.hostsMu.Lock()
	defer c.hostsMu.Unlock()
	if c.hosts[name] != nil {
		return nil, fmt.Errorf("host %s exists already", name)
	}
	index := first
	for slices.ContainsFunc(c.store.get().Hosts, func(h hostState) bool { return h.Index == index }) {
		index++
	}
	if index > last {
		return nil, fmt.Errorf("adding host %s: a testbed has addresses for %d such hosts", name, last-first+1)
	}
	if err := c.store.update(func(s *state) { s.Hosts = append(s.Hosts, hostState{Name: name, Index: index}) }); err != nil {
		return nil, err
	}
	h := &Host{cluster: c, name: name, index: index}
	c.hosts[name] = h
	return h, nil
}

// Host returns the host of that name, or nil.
func (c *Cluster) Host(name string) *Host {
	c.hostsMu.Lock()
	defer c.hostsMu.Unlock()
	return c.hosts[name]
}

// Hosts returns all hosts, ordered by name.
func (c *Cluster) Hosts() []*Host {
	c.hostsMu.Lock()
	defer c.hostsMu.Unlock()
	all := make([]*Host, 0, len(c.hosts))
	for _, h := range c.hosts {
		all = append(all, h)
	}
	slices.SortFunc(all, func(a, b *Host) int { return strings.Compare(a.name, b.name) })
	return all
}

// Name is the host's name, which is also its host name.
func (h *Host) Name() string { return h.name }

// Address is the host's address. The test and the other hosts reach it.
func (h *Host) Address() netip.Addr { return h.cluster.addresses().host(h.index) }

// PodCIDR is the network of the host's pods. The test's network namespace has a route to it unless the host is isolated. A fleet host has
// none.
func (h *Host) PodCIDR() netip.Prefix {
	if h.index > maxHosts {
		return netip.Prefix{}
	}
	return h.cluster.addresses().pods(h.index)
}

// CNIConfDir is containerd's conf_dir.
func (h *Host) CNIConfDir() string { return filepath.Join(h.Dir(), "cni", "net.d") }

// CNIBinDir is the only entry of containerd's bin_dirs.
func (h *Host) CNIBinDir() string {
	if h.opts.Bare {
		return filepath.Join(h.Dir(), "cni", "bin")
	}
	return h.cluster.Bin()
}

// Dir is the directory for the host's files. It has the same path on the host and in the test, but the host's mounts in it are not visible
// to the test.
func (h *Host) Dir() string { return filepath.Join(h.cluster.StateDir(), "hosts", h.name) }

// ContainerdSocket is the path of containerd's socket, on the host and here.
func (h *Host) ContainerdSocket() string { return filepath.Join(h.Dir(), "containerd.sock") }

// EnterScript is the path of a script that runs a command on the host: EnterScript() CMD ARGS...
func (h *Host) EnterScript() string { return filepath.Join(h.Dir(), "enter") }

// pidFile is the file in a host's directory that has the ID of the process that holds the host's namespaces.
const pidFile = "pid"

// NamespacePID returns the ID of the process that holds the host's namespaces. It fails while the host is powered off.
func (h *Host) NamespacePID() (int, error) {
	text, err := os.ReadFile(filepath.Join(h.Dir(), pidFile))
	if err != nil {
		return 0, fmt.Errorf("finding the namespaces of %s: %w", h.name, err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return 0, fmt.Errorf("parsing the PID file of %s: %w", h.name, err)
	}
	return pid, nil
}

// Root is a directory through which the test sees the host's file tree, including the host's mounts.
func (h *Host) Root() (string, error) {
	pid, err := h.NamespacePID()
	if err != nil {
		return "", err
	}
	return filepath.Join("/proc", strconv.Itoa(pid), "root"), nil
}

// PIDs returns the IDs of all processes on the host, including those of its containers, in ascending order.
func (h *Host) PIDs() ([]int, error) {
	groups, err := cgroupsBelow(filepath.Join(runCgroup(h.cluster.id), h.name))
	return members(groups), err
}

// Changes is a directory with the files that were written to /etc (subdirectory etc) or /var (subdirectory var) on the host.
func (h *Host) Changes() string { return filepath.Join(h.Dir(), "changes") }

// Command returns a command that runs on the host. The started command's PID is that of the binary itself, not of a wrapper. It runs in the
// host's cgroup and dies with the host.
func (h *Host) Command(ctx context.Context, name string, args ...string) *exec.Cmd {
	return h.cluster.Command(ctx, h.EnterScript(), append([]string{name}, args...)...)
}

// Run starts a long-running command from Command, with its output in <LogDir>/<host>-<name>.log.
func (h *Host) Run(name string, cmd *exec.Cmd) (*Process, error) {
	return h.cluster.run(h.name, h.name+"-"+name, cmd)
}

// Exec runs a command on the host and returns its stdout. The error includes its stderr.
func (h *Host) Exec(ctx context.Context, name string, args ...string) (string, error) {
	return output(h.Command(ctx, name, args...))
}

// ExecInNetwork is like Exec, but enters only the host's network namespace. It can therefore run iptables and nft for a bare host.
func (h *Host) ExecInNetwork(ctx context.Context, name string, args ...string) (string, error) {
	pid, err := h.NamespacePID()
	if err != nil {
		return "", err
	}
	return output(h.cluster.Command(ctx, "nsenter", append([]string{"--target", strconv.Itoa(pid), "--net", "--", name}, args...)...))
}

// Disconnect cuts the host off the network. Packets are dropped, and connections are not reset.
func (h *Host) Disconnect(ctx context.Context) error {
	return ip(ctx, "link set "+vethName(h.cluster.id, h.index)+" down")
}

// Reconnect undoes Disconnect.
func (h *Host) Reconnect(ctx context.Context) error {
	return ip(ctx, "link set "+vethName(h.cluster.id, h.index)+" up")
}

// Remove kills everything on the host and removes it with its files. Logs stay. A second call does nothing.
func (h *Host) Remove(ctx context.Context) error {
	c := h.cluster
	if c.Host(h.name) != h { // another host may have its index or its name by now
		return nil
	}
	if err := removeCgroup(ctx, filepath.Join(runCgroup(c.id), h.name)); err != nil {
		return fmt.Errorf("removing host %s: %w", h.name, err)
	}
	if err := removeLinks(ctx, vethName(c.id, h.index)); err != nil {
		return fmt.Errorf("removing host %s: %w", h.name, err)
	}
	// Another host may get its index, and therefore its network, next.
	if pods := h.PodCIDR(); pods.IsValid() {
		if err := ip(ctx, "route flush exact "+pods.String()); err != nil {
			return fmt.Errorf("removing host %s: %w", h.name, err)
		}
	}
	if c.HasIPv6() {
		if err := ip(ctx, "-6 route flush exact "+h.PodCIDR6().String()); err != nil {
			return fmt.Errorf("removing host %s: %w", h.name, err)
		}
	}
	if err := os.RemoveAll(h.Dir()); err != nil {
		return fmt.Errorf("removing host %s: %w", h.name, err)
	}
	c.hostsMu.Lock()
	defer c.hostsMu.Unlock()
	delete(c.hosts, h.name)
	return c.store.update(func(s *state) {
		s.Hosts = slices.DeleteFunc(s.Hosts, func(e hostState) bool { return e.Name == h.name })
		s.Processes = slices.DeleteFunc(s.Processes, func(p recorded) bool { return !p.alive() })
	})
}

// create sets up the host's cgroup, namespaces and network.
func (h *Host) create(ctx context.Context) error {
	if err := os.MkdirAll(h.Dir(), 0o755); err != nil {
		return fmt.Errorf("creating the host's directory: %w", err)
	}
	if err := makeHostCgroup(h.cluster.id, h.name); err != nil {
		return err
	}
	pid, err := h.startNamespaces(ctx)
	if err != nil {
		return err
	}
	connect := h.connect
	if h.opts.BehindNAT {
		connect = h.connectBehindNAT
	}
	if err := connect(ctx, pid); err != nil {
		return err
	}
	script := "echo 1 >/proc/sys/net/ipv4/ip_forward\n"
	if h.opts.Bare {
		script = bareSetup
	}
	if h.gateway != nil {
		script += "echo nameserver " + InternetResolver + " >/etc/resolv.conf\n"
	}
	_, err = h.Exec(ctx, "sh", "-ec", script)
	return err
}

// bareSetup turns off IP forwarding, which a network namespace inherits from the machine, and hides the firewall tools.
const bareSetup = `echo 0 >/proc/sys/net/ipv4/ip_forward
for tool in iptables-legacy iptables-nft iptables ip6tables nft conntrack; do
	if path=$(command -v $tool); then mount --bind /dev/null "$(readlink -f "$path")"; fi
done
`

// defaultGateway is the next hop for addresses outside the machines' network.
func (h *Host) defaultGateway() netip.Addr {
	if h.gateway != nil {
		return h.gateway.Address()
	}
	return h.cluster.Address()
}

// connect joins the host to the bridge and gives it addresses and routes.
func (h *Host) connect(ctx context.Context, pid int) error {
	id := h.cluster.id
	outer := vethName(id, h.index)
	// A host may get the address of a removed one. With another MAC address, it would be unreachable until the ARP entries expire.
	mac := macAddress(h.Address())
	err := ip(ctx,
		"link add "+outer+" type veth peer name eth0 address "+mac.String()+" netns "+strconv.Itoa(pid),
		"link set "+outer+" master "+bridgeName(id),
		"link set "+outer+" up",
	)
	if err != nil {
		return err
	}
	script := fmt.Sprintf("ip link set lo up && ip address add %s/%d dev eth0 && ip link set eth0 up && ip route add default via %s",
		h.Address(), networkBits, h.defaultGateway())
	routes := []string{fmt.Sprintf("route replace %s via %s dev %s", h.PodCIDR(), h.Address(), bridgeName(id))}
	if h.cluster.HasIPv6() {
		script += fmt.Sprintf(" && ip address add %s/64 dev eth0 nodad", h.Address6())
		if h.gateway != nil {
			script += fmt.Sprintf(" && ip -6 route add default via %s", h.gateway.Address6())
		}
		routes = append(routes, fmt.Sprintf("route replace %s via %s dev %s", h.PodCIDR6(), h.Address6(), bridgeName(id)))
	}
	if _, err := h.Exec(ctx, "sh", "-c", script); err != nil || h.opts.Isolated {
		return err
	}
	return ip(ctx, routes...)
}
