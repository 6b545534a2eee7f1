// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	hostsettings "github.com/tombolo-dev/tombolo/internal/hostd/settings"
	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
	"github.com/tombolo-dev/tombolo/internal/util/bytesize"
	"github.com/tombolo-dev/tombolo/internal/util/nodelabel"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/provider"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// These defaults match the kubelet flags of the same names.
const (
	defaultKubeletAddress = "0.0.0.0"
	defaultKubeletPort    = 10250
)

// defaultTaint keeps pods off a remote node unless they opt in with a toleration.
const defaultTaint = "virtual-kubelet.io/provider=tombolo:NoSchedule"

// nodeOptions are the flags of "tombolo node".
type nodeOptions struct {
	name       string
	kubeconfig string
	identity   identityOptions
	ownPod     ownPodOptions

	host         string
	hostFiles    link.Files
	serverName   string
	hostListen   string
	linkTimeout  time.Duration
	upgradeLease string
	join         joinOptions
	pool         poolOptions
	ssh          sshOptions
	rootDir      string
	podLogsDir   string
	hostSettings hostsettings.Settings
	images       imageOptions

	nodeIP       string
	nodeIPType   string
	hostIPs      []string
	address      string
	port         int
	certFile     string
	keyFile      string
	clientCAFile string
	debug        debugOptions

	labels     map[string]string
	taints     []string
	providerID string
	capacity   map[string]string // by resource name
	pods       podOptions
	eviction   evictionOptions

	static staticOptions

	shutdown shutdownOptions
	offline  nodeOfflineOptions

	clusterID string
	network   networkOptions

	trust trustOptions

	log logOptions
}

func (o *nodeOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.name, "name", "", "name of the Node object")
	fs.StringVar(&o.kubeconfig, "kubeconfig", "", "kubeconfig with the credentials of the node process; if unset, the node process "+
		"requests a client certificate through TLS bootstrapping")
	o.identity.addFlags(fs)
	o.ownPod.addFlags(fs)

	fs.StringVar(&o.host, "host", "", "URL of the machine that runs the pods: tls://ADDRESS:PORT (connect to 'tombolo host' over "+
		"mTLS), reverse://NAME (wait on --listen for 'tombolo host' to connect), ssh://USER@ADDRESS[:PORT] (log in to a machine "+
		"that has containerd) or unix:///path/to/containerd.sock (use this machine)")
	fs.StringVar(&o.hostFiles.CAFile, "host-ca-file", "", "CA bundle used to verify the host's certificate"+onlyMTLS)
	fs.StringVar(&o.hostFiles.CertFile, "host-cert-file", "", "certificate with which the node process authenticates itself to the host, "+
		"created by 'tombolo pki node'"+onlyMTLS)
	fs.StringVar(&o.hostFiles.KeyFile, "host-key-file", "", "private key for --host-cert-file"+onlyMTLS)
	o.hostFiles.Names = link.FileNames{CA: "--host-ca-file", Cert: "--host-cert-file", Key: "--host-key-file"}
	fs.StringVar(&o.serverName, "host-server-name", "", "server name to verify in the host's certificate, if it differs from the name in "+
		"--host"+onlyTLS)
	fs.StringVar(&o.hostListen, "listen", defaultHostListen, "address:port on which the node process accepts the connection from its "+
		"host"+onlyReverseOrPool)
	fs.DurationVar(&o.linkTimeout, "link-timeout", liveness.DefaultTimeout, "how long the connection to the host stays open without "+
		"receiving data, from 15s to 1h. The pods' connections survive an outage that is at least 15s shorter. The Node becomes "+
		"NotReady after 15s of an outage, but some pod tolerations keep it Ready until this timeout. Has no effect with --host "+
		"unix://")
	fs.StringVar(&o.upgradeLease, "host-upgrade-lease", "", "namespace/name of an existing Lease with which node processes upgrade "+
		"their hosts one at a time, and stop at the first failure. If unset, the host is upgraded as soon as it allows upgrades"+onlyMTLSOrPool)
	o.join.addFlags(fs)
	o.pool.addFlags(fs)
	fs.StringVar(&o.rootDir, "root-dir", defaultRootDir, "Tombolo's state directory on the host, which holds data such as pod directories "+
		"and volumes"+onlyUnixOrSSH)
	fs.StringVar(&o.podLogsDir, "pod-logs-dir", defaultPodLogsDir, "directory for pod logs on the host"+onlyUnixOrSSH)
	addHostSettings(fs, &o.hostSettings, onlyUnixOrSSH)
	o.ssh.addFlags(fs)

	fs.StringVar(&o.nodeIP, "node-ip", "", "IP address of the node process, at which the API server reaches the kubelet API, or a "+
		"comma-separated dual-stack pair; defaults to the source address used to reach the API server. To detect the address but "+
		"prefer one IP family, set 0.0.0.0 for IPv4 or :: for IPv6")
	fs.StringVar(&o.nodeIPType, "node-ip-type", autoAddressType, "type of --node-ip in the Node's status.addresses: InternalIP, "+
		"ExternalIP, Hostname or auto. The value auto selects ExternalIP with kindnet, Hostname with k3s, RKE2 and some modes of "+
		"Calico, and InternalIP otherwise")
	fs.StringSliceVar(&o.hostIPs, "host-ip", nil, "IP addresses of the host, at most one per IP family, used for status.hostIP and hostNetwork pods; defaults to the addresses of the host's default route")
	fs.StringVar(&o.address, "address", defaultKubeletAddress, "IP address on which to serve the kubelet API")
	fs.IntVar(&o.port, "port", defaultKubeletPort, "port on which to serve the kubelet API")
	fs.StringVar(&o.certFile, "tls-cert-file", "", "serving certificate for the kubelet API; if unset, a self-signed certificate is generated")
	fs.StringVar(&o.keyFile, "tls-private-key-file", "", "private key for --tls-cert-file")
	fs.StringVar(&o.clientCAFile, "client-ca-file", "", "CA bundle used to verify client certificates on the kubelet API; if unset, only bearer tokens are accepted")
	o.debug.addFlags(fs)

	fs.StringToStringVar(&o.labels, "node-labels", nil, "labels to set on the Node, as comma-separated key=value pairs")
	fs.StringSliceVar(&o.taints, "register-with-taints", []string{defaultTaint}, `taints to register the Node with, as comma-separated key=value:effect; "" for none`)
	fs.StringVar(&o.providerID, "provider-id", "", "spec.providerID of a new Node; the value \"none\" leaves the field empty. Defaults to "+
		"tombolo://<name>, because cloud controllers delete a NotReady Node that has no ID. An existing Node keeps its ID")
	fs.StringToStringVar(&o.capacity, "capacity", nil, "override the capacity detected on the host, e.g. cpu=2,memory=4Gi; supports cpu, memory and ephemeral-storage")
	o.pods.addFlags(fs)
	o.eviction.addFlags(fs)
	o.images.addFlags(fs)
	o.shutdown.addFlags(fs)
	o.offline.addFlags(fs)
	o.static.addFlags(fs)
	o.network.addFlags(fs)
	o.trust.addFlags(fs)
	fs.StringVar(&o.clusterID, "cluster-id", "", "ID that distinguishes this cluster's pods from those of other clusters on the same "+
		"host; defaults to the UID that the Service default/kubernetes had when the Node was first registered")
	o.log.addFlags(fs)
}

// nodeSettings holds the parsed values of the flags that need parsing.
type nodeSettings struct {
	target link.Target
	ssh    hostconn.SSH
	nodeIP netip.Addr
	// secondaryNodeIP is the second address of a dual-stack --node-ip.
	secondaryNodeIP netip.Addr
	// shutdown holds the shutdown grace periods by priority.
	shutdown map[int32]time.Duration
	// hostIPs are the --host-ip addresses in canonical form.
	hostIPs     []string
	addressType v1.NodeAddressType
	taints      []v1.Taint
	// capacity is nil unless --capacity overrides a resource.
	capacity     v1.ResourceList
	static       provider.StaticPods
	network      provider.Network
	eviction     *evict.Policy
	upgradeLease types.NamespacedName
}

// validate parses the flags and reports all invalid ones together, each with its name and a remedy.
func (o *nodeOptions) validate() (*nodeSettings, error) {
	o.normalize()
	var s nodeSettings
	var host, hostIPs, addressType, serving, taints, capacity, static, network, eviction []error
	s.hostIPs, hostIPs = o.checkHostIPs()
	s.addressType, addressType = o.checkAddressType()
	s.nodeIP, s.secondaryNodeIP, serving = parseNodeIPs(o.nodeIP)
	if o.pool.name != "" {
		host = o.checkPool(s.nodeIP)
	} else {
		s.target, s.ssh, host = o.checkHost()
		host = slices.Concat(o.checkName(), host, o.pool.checkUnused())
	}
	serving = append(serving, o.checkServing()...)
	s.taints, taints = parseTaints(strings.Join(o.taints, ","))
	s.capacity, capacity = parseCapacity(o.capacity)
	var shutdown []error
	s.shutdown, shutdown = o.shutdown.validate()
	s.static, static = o.static.validate()
	s.network, network = o.network.validate()
	hostCIDRs, trust := o.trust.validate()
	s.network.AllowedHostCIDRs, network = hostCIDRs, append(network, trust...)
	s.eviction, eviction = o.eviction.validate()
	var lease []error
	s.upgradeLease, lease = parseNamespacedName("host-upgrade-lease", o.upgradeLease, "a Lease", true)
	linkTimeout := liveness.CheckTimeout(o.linkTimeout)
	if err := usage(slices.Concat(
		host, hostIPs, addressType, serving, nodelabel.Check("node-labels", o.labels), taints, capacity, static, network, eviction,
		shutdown, o.offline.check(s.target.Scheme), errorIf(linkTimeout != nil, "--link-timeout %s: %w", o.linkTimeout, linkTimeout),
		o.identity.check(o), checkFormat("cluster-id", o.clusterID, validation.IsValidLabelValue(o.clusterID)), o.pods.check(),
		o.images.check(), o.log.check(), lease, o.ownPod.check(),
	)); err != nil {
		return nil, err
	}
	return &s, nil
}

func (o *nodeOptions) checkName() []error {
	if o.name == "" {
		return []error{errors.New("--name is required: set the name of the Node")}
	}
	if problems := checkFormat("name", o.name, validation.IsDNS1123Subdomain(o.name)); problems != nil {
		return problems
	}
	return errorIf(len(o.name) > validation.LabelValueMaxLength && o.labels[v1.LabelHostname] == "",
		"--name %q: the %s label is limited to %d characters: use a shorter name", o.name, v1.LabelHostname, validation.LabelValueMaxLength)
}

func (o *nodeOptions) checkHostIPs() (ips []string, problems []error) {
	families := map[bool]bool{}
	for _, text := range o.hostIPs {
		addr, err := netip.ParseAddr(text)
		addr = addr.Unmap()
		switch {
		case err != nil, addr.Zone() != "", addr.IsUnspecified(), addr.IsMulticast(), addr.IsLoopback():
			problems = append(problems, fmt.Errorf("--host-ip %q: must be an IP address at which the host is reachable from other machines", text))
		case families[addr.Is4()]:
			problems = append(problems, fmt.Errorf("--host-ip %q: set at most one address per IP family", text))
		default:
			families[addr.Is4()] = true
			ips = append(ips, addr.String())
		}
	}
	return ips, append(problems, errorIf(len(o.hostIPs) > 0 && o.network.hostInbound, "--host-ip and --host-network-inbound both set status.hostIP: omit one")...)
}

// autoAddressType is the default of --node-ip-type.
const autoAddressType = "auto"

// checkAddressType returns "" for autoAddressType.
func (o *nodeOptions) checkAddressType() (v1.NodeAddressType, []error) {
	switch kind := v1.NodeAddressType(o.nodeIPType); kind {
	case autoAddressType:
		return "", nil
	case v1.NodeInternalIP, v1.NodeExternalIP, v1.NodeHostName:
		return kind, nil
	}
	return "", []error{fmt.Errorf("--node-ip-type %q: must be auto, InternalIP, ExternalIP or Hostname", o.nodeIPType)}
}

func (o *nodeOptions) checkServing() []error {
	_, err := netip.ParseAddr(o.address)
	return slices.Concat(
		errorIf(err != nil || !endpoint.IsHost(o.address), "--address %q: must be a single IP address, e.g. :: or 0.0.0.0", o.address),
		errorIf(o.port < 1 || o.port > 65535, "--port %d: must be a port from 1 to 65535", o.port),
		errorIf((o.certFile == "") != (o.keyFile == ""), "--tls-cert-file and --tls-private-key-file must be used together: set both or neither"),
	)
}

// listen returns the address:port of the kubelet API.
func (o *nodeOptions) listen() string { return net.JoinHostPort(o.address, strconv.Itoa(o.port)) }

// parseCapacity parses --capacity.
func parseCapacity(values map[string]string) (capacity v1.ResourceList, problems []error) {
	known := []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory, v1.ResourceEphemeralStorage}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		name := v1.ResourceName(key)
		parse, example := bytesize.Parse, "4Gi (the suffix m means milli)"
		if name == v1.ResourceCPU {
			parse, example = resource.ParseQuantity, "2 or 500m"
		}
		quantity, err := parse(values[key])
		switch {
		case name == v1.ResourcePods:
			problems = append(problems, errors.New("--capacity pods: use --max-pods instead"))
		case !slices.Contains(known, name):
			problems = append(problems, fmt.Errorf("--capacity %q: must be cpu, memory or ephemeral-storage", key))
		case err != nil || quantity.Sign() <= 0:
			problems = append(problems, fmt.Errorf("--capacity %s=%q: must be a positive quantity, e.g. %s", key, values[key], example))
		default:
			if capacity == nil {
				capacity = v1.ResourceList{}
			}
			capacity[name] = quantity
		}
	}
	return capacity, problems
}

// parseTaints parses taints in the kubelet's format: comma-separated key=value:effect or key:effect. Like the kubelet, it ignores
// kubectl's syntax for removing a taint, which ends in a hyphen.
func parseTaints(text string) (taints []v1.Taint, problems []error) {
	seen := map[v1.Taint]bool{}
	for _, part := range splitList(text) {
		if strings.HasSuffix(part, "-") {
			continue
		}
		taint, err := parseTaint(part)
		id := v1.Taint{Key: taint.Key, Effect: taint.Effect}
		if err == nil && seen[id] {
			err = errors.New("duplicate key and effect")
		}
		seen[id] = true
		if err != nil {
			problems = append(problems, fmt.Errorf("--register-with-taints %q: %w", part, err))
			continue
		}
		taints = append(taints, taint)
	}
	return taints, problems
}

func parseTaint(text string) (v1.Taint, error) {
	left, effect, ok := strings.Cut(text, ":")
	if !ok {
		return v1.Taint{}, errors.New("must be key=value:effect or key:effect")
	}
	key, value, _ := strings.Cut(left, "=")
	taint := v1.Taint{Key: key, Value: value, Effect: v1.TaintEffect(effect)}
	if !slices.Contains([]v1.TaintEffect{v1.TaintEffectNoSchedule, v1.TaintEffectPreferNoSchedule, v1.TaintEffectNoExecute}, taint.Effect) {
		return v1.Taint{}, errors.New("the effect must be NoSchedule, PreferNoSchedule or NoExecute")
	}
	for _, why := range [][]string{validation.IsQualifiedName(key), validation.IsValidLabelValue(value)} {
		if len(why) > 0 {
			return v1.Taint{}, errors.New(strings.Join(why, "; "))
		}
	}
	return taint, nil
}
