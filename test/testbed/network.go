// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"github.com/miekg/dns"
)

// Each testbed has one block of 32 networks of 1024 addresses: the first for the machines, the last for Services, the others
// for the pods of one host each.
const (
	blockBits   = 17
	networkBits = 22
	maxHosts    = 1<<(networkBits-blockBits) - 2
	// maxFleetHosts is the highest index of a host with HostOptions.Fleet. Its address is still in the machines' first /24.
	maxFleetHosts = 250
)

// pools returns the CIDRs from which blocks are allocated, in order. Other software uses them too, so a block is chosen only if no address,
// route or nameserver of the machine overlaps it.
func pools() []netip.Prefix {
	return []netip.Prefix{
		netip.MustParsePrefix("10.192.0.0/10"), netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("198.18.0.0/15"),
	}
}

// uniqueLocal contains the IPv6 addresses of all testbeds.
var uniqueLocal = netip.MustParsePrefix("fd00::/8")

// TomboloPool is the default of tombolo node --pod-network-pool. No testbed's block overlaps it.
func TomboloPool() netip.Prefix { return netip.MustParsePrefix("10.251.0.0/16") }

// bypassProxy makes this process and its children reach testbeds without the machine's HTTP proxy. Call it before the first request,
// because net/http caches the proxy settings.
func bypassProxy() error {
	list := strings.FieldsFunc(cmp.Or(os.Getenv("NO_PROXY"), os.Getenv("no_proxy")), func(r rune) bool { return r == ',' })
	for _, pool := range append(pools(), uniqueLocal) {
		if !slices.Contains(list, pool.String()) {
			list = append(list, pool.String())
		}
	}
	all := strings.Join(list, ",")
	return errors.Join(os.Setenv("NO_PROXY", all), os.Setenv("no_proxy", all))
}

// chooseBlock returns a block that overlaps none of those used. The start of the search depends on the identifier, so that concurrent
// testbeds on machines that can reach each other rarely choose the same block.
func chooseBlock(id string, used []netip.Prefix) (netip.Prefix, error) {
	h := fnv.New32a()
	h.Write([]byte(id))
	for _, pool := range pools() {
		count := uint32(1) << (blockBits - pool.Bits())
		for i := range count {
			block := subnet(pool, blockBits, (h.Sum32()+i)%count)
			if !overlapsAny(block, used) {
				return block, nil
			}
		}
	}
	return netip.Prefix{}, fmt.Errorf("no free address block of /%d in %v: every one overlaps an address, a route or a nameserver of this machine",
		blockBits, pools())
}

// subnet returns the n-th network of the given size in a larger one.
func subnet(of netip.Prefix, bits int, n uint32) netip.Prefix {
	base := of.Masked().Addr().As4()
	address := binary.BigEndian.Uint32(base[:]) + n<<(32-bits)
	binary.BigEndian.PutUint32(base[:], address)
	return netip.PrefixFrom(netip.AddrFrom4(base), bits)
}

func overlapsAny(block netip.Prefix, used []netip.Prefix) bool {
	return slices.ContainsFunc(used, block.Overlaps)
}

// addresses are the numbers of a testbed, all derived from its block.
type addresses struct{ block netip.Prefix }

func (a addresses) machines() netip.Prefix { return subnet(a.block, networkBits, 0) }
func (a addresses) services() netip.Prefix {
	return subnet(a.block, networkBits, 1<<(networkBits-blockBits)-1)
}
func (a addresses) pods(index uint32) netip.Prefix { return subnet(a.block, networkBits, index) }
func (a addresses) bridge() netip.Addr             { return a.machines().Addr().Next() }
func (a addresses) host(index uint32) netip.Addr   { return subnet(a.machines(), 32, 1+index).Addr() }

// extras are the machines' last two /24s, which no host uses.
func (a addresses) extras() netip.Prefix { return subnet(a.machines(), networkBits+1, 1) }

// extra returns the n-th address of extras, or false if there are fewer.
func (a addresses) extra(n uint32) (netip.Addr, bool) {
	const count = 511
	return subnet(a.extras(), 32, n).Addr(), n < count
}

// AddAddress gives the test's network namespace another address on the hosts' network, for a process that stands in for a pod.
func (c *Cluster) AddAddress(ctx context.Context) (netip.Addr, error) {
	address, err := c.reserveAddress()
	if err != nil {
		return netip.Addr{}, err
	}
	return address, ip(ctx, fmt.Sprintf("address add %s/32 dev %s", address, bridgeName(c.id)))
}

// ExtraAddresses is the CIDR from which AddAddress takes its addresses.
func (c *Cluster) ExtraAddresses() netip.Prefix { return c.addresses().extras() }

// reserveAddress returns the next unused address of extras.
func (c *Cluster) reserveAddress() (netip.Addr, error) {
	address, ok := c.addresses().extra(c.extraAddresses.Add(1) - 1)
	if !ok {
		return netip.Addr{}, errors.New("adding an address: the testbed has none left")
	}
	return address, nil
}

// macAddress is the MAC address of the machine with an IPv4 address.
func macAddress(address netip.Addr) net.HardwareAddr {
	return append(net.HardwareAddr{0x02, 0x74}, address.AsSlice()...)
}

// Names of links hold at most 15 characters.
func bridgeName(id string) string             { return "tb-" + id }
func vethName(id string, index uint32) string { return fmt.Sprintf("tb-%s-%d", id, index) }

// makeBridge chooses a block, records it, and creates its bridge. The lock keeps another testbed from choosing the same block between the
// check and the creation.
func makeBridge(ctx context.Context, st *store) error {
	unlock, err := lockNetwork(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	used, err := usedPrefixes(ctx)
	if err != nil {
		return err
	}
	id := st.get().ID
	block, err := chooseBlock(id, append(used, TomboloPool()))
	if err != nil {
		return err
	}
	if err := st.update(func(s *state) { s.Block = block }); err != nil {
		return err
	}
	a := addresses{block}
	name := bridgeName(id)
	return ip(ctx,
		// By default, a bridge takes the MAC address of one of its ports, and changes it when that host is powered off.
		"link add "+name+" address "+macAddress(a.bridge()).String()+" type bridge",
		fmt.Sprintf("address add %s/%d dev %s", a.bridge(), networkBits, name),
		"link set "+name+" up",
		// Packets for Services and for the pods of isolated hosts must not leave the machine by its default route.
		fmt.Sprintf("route add %s dev %s", block, name),
	)
}

// lockNetwork takes a lock that all testbeds in this network namespace share. It is an abstract socket, which leaves no file and is
// released when its owner exits.
func lockNetwork(ctx context.Context) (unlock func(), err error) {
	var l net.Listener
	waited := poll(ctx, func() bool {
		l, err = net.Listen("unix", "@tombolo-testbed-network")
		return err == nil || !errors.Is(err, syscall.EADDRINUSE)
	})
	if waited != nil {
		return nil, fmt.Errorf("waiting for another testbed to choose its addresses: %w", waited)
	}
	if err != nil {
		return nil, fmt.Errorf("locking the choice of addresses: %w", err)
	}
	return func() { l.Close() }, nil
}

// usedPrefixes returns the prefixes of this machine's addresses, nameservers and routes, except default routes.
func usedPrefixes(ctx context.Context) ([]netip.Prefix, error) {
	out, err := exec.CommandContext(ctx, "ip", "-json", "-4", "route", "show", "table", "all").Output()
	if err != nil {
		return nil, fmt.Errorf("listing routes: %w", err)
	}
	used, err := parseRoutes(out)
	if err != nil {
		return nil, err
	}
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("listing addresses: %w", err)
	}
	for _, a := range interfaces {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is4() {
			used = append(used, p.Masked())
		}
	}
	// With systemd-resolved, the first file names only the stub resolver.
	return slices.Concat(used, nameservers("/etc/resolv.conf"), nameservers("/run/systemd/resolve/resolv.conf")), nil
}

// nameservers returns the nameservers in a resolv.conf file, or none if the file cannot be read. A nameserver behind the default route has
// no route of its own, so a block around it would break the machine's DNS.
func nameservers(path string) []netip.Prefix {
	config, err := dns.ClientConfigFromFile(path)
	if err != nil {
		return nil
	}
	var prefixes []netip.Prefix
	for _, server := range config.Servers {
		if address, err := netip.ParseAddr(server); err == nil {
			prefixes = append(prefixes, netip.PrefixFrom(address, address.BitLen()))
		}
	}
	return prefixes
}

// parseRoutes reads the output of ip -json route.
func parseRoutes(data []byte) ([]netip.Prefix, error) {
	var routes []struct {
		Dst string `json:"dst"`
	}
	if err := json.Unmarshal(data, &routes); err != nil {
		return nil, fmt.Errorf("reading the list of routes: %w", err)
	}
	var used []netip.Prefix
	for _, r := range routes {
		if r.Dst == "default" {
			continue
		}
		if p, err := netip.ParsePrefix(r.Dst); err == nil {
			used = append(used, p.Masked())
		} else if a, err := netip.ParseAddr(r.Dst); err == nil {
			used = append(used, netip.PrefixFrom(a, a.BitLen()))
		} else {
			return nil, fmt.Errorf("reading the list of routes: destination %q", r.Dst)
		}
	}
	return used, nil
}

// ip runs ip commands one after the other.
func ip(ctx context.Context, commands ...string) error {
	for _, c := range commands {
		if out, err := exec.CommandContext(ctx, "ip", strings.Fields(c)...).CombinedOutput(); err != nil {
			return fmt.Errorf("ip %s: %w: %s", c, err, strings.TrimSpace(string(out)))
		}
	}
	return nil
}

// removeLinks removes the link with this name and all links named NAME-*, together with their routes.
func removeLinks(ctx context.Context, name string) error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return fmt.Errorf("listing network links: %w", err)
	}
	var failed []error
	for _, i := range interfaces {
		if i.Name != name && !strings.HasPrefix(i.Name, name+"-") {
			continue
		}
		// A veth pair may vanish between the listing and the removal, when the namespace of its peer is destroyed.
		if err := ip(ctx, "link delete "+i.Name); err != nil {
			if _, gone := net.InterfaceByName(i.Name); gone == nil {
				failed = append(failed, err)
			}
		}
	}
	return errors.Join(failed...)
}
