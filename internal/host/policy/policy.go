// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/util/safetext"
	"github.com/tombolo-dev/tombolo/internal/util/yamlspace"
)

// APIVersion and Kind identify a policy file.
const (
	APIVersion = "tombolo.dev/v1alpha1"
	Kind       = "HostPolicy"
)

// Any matches every capability in allow.capabilities.
const Any = "*"

// Values of allow.hostNamespaces.
const (
	NamespaceNetwork = "network"
	NamespacePID     = "pid"
	NamespaceIPC     = "ipc"
)

const maxFileBytes = 1 << 20

// file is the format of a policy file. Anything it does not allow is denied.
type file struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Allow      allow  `json:"allow"`
}

type allow struct {
	// Privileged allows privileged containers and their equivalents: Bidirectional mount propagation, procMount Unmasked, and any
	// AppArmor or SELinux setting.
	Privileged bool `json:"privileged"`
	// HostNamespaces are the host namespaces that pods may join: network, pid and ipc.
	HostNamespaces []string `json:"hostNamespaces"`
	// HostPaths are the directory trees that pods may mount from.
	HostPaths []hostPath `json:"hostPaths"`
	// NFSServers are the hostnames, IP addresses and CIDRs of the servers whose shares pods may mount.
	NFSServers []string `json:"nfsServers"`
	// HostPorts are the ports, or ranges such as 8000-8100, that may be forwarded to pods, with any protocol.
	HostPorts []string `json:"hostPorts"`
	// Capabilities are the capabilities that containers may add, without the CAP_ prefix; "*" allows all.
	Capabilities []string `json:"capabilities"`
	// Devices are the device files, or directories of device files, that containers may use.
	Devices []string `json:"devices"`
	// CDIDevices are the kinds of CDI devices, such as nvidia.com/gpu, that containers may use.
	CDIDevices []string `json:"cdiDevices"`
	// Plugins are the plugins that may register.
	Plugins allowedPlugins `json:"plugins"`
	// UnconfinedAppArmor allows containers without an AppArmor profile.
	UnconfinedAppArmor bool `json:"unconfinedAppArmor"`
	// SELinuxTypes are the SELinux types that pods may use in addition to the container types.
	SELinuxTypes []string `json:"seLinuxTypes"`
	// UnsafeSysctls are the sysctls, or prefixes followed by "*", that pods may set in addition to the safe ones.
	UnsafeSysctls []string `json:"unsafeSysctls"`
	// NodeLogs allows reading the host's system logs through the kubelet API's /logs, and the host process's own log.
	NodeLogs bool `json:"nodeLogs"`
	// Network lists the changes that the node may make to the host's network.
	Network network `json:"network"`
}

type network struct {
	// InstallCNI allows installing the built-in pod network on a host without a CNI configuration.
	InstallCNI bool `json:"installCNI"`
	// CapturedCIDRs are the destinations whose pod traffic may be sent to the cluster.
	CapturedCIDRs []string `json:"capturedCIDRs"`
	// Inbound allows connections from the cluster to pods.
	Inbound bool `json:"inbound"`
	// HostRoutes allows routing the host's own traffic, and so that of hostNetwork pods, to the cluster.
	HostRoutes bool `json:"hostRoutes"`
	// HostInbound allows connections from the cluster to the ports of hostNetwork pods. It also needs Inbound.
	HostInbound bool `json:"hostInbound"`
	// NodePorts are the NodePorts, as ports or ranges, that may be served at the host's addresses.
	NodePorts []string `json:"nodePorts"`
}

type hostPath struct {
	Path string `json:"path"`
	// ReadOnly allows only read-only mounts.
	ReadOnly bool `json:"readOnly"`
}

// Dirs are the absolute paths of the directories that Tombolo manages on the host. Pods may use them without a policy rule.
type Dirs struct {
	// Pods holds the pod directories.
	Pods string
	// Logs holds the pod log directories.
	Logs string
	// Kubelet is the directory to which /var/lib/kubelet is mapped, or "" if the host runs no plugins. Pods need allow.plugins for it.
	Kubelet string
}

// Policy checks requests against an allowlist. The zero value has no allow rules.
type Policy struct {
	allow allow
	dirs  Dirs
}

// Load reads a policy file. For an invalid file, the error is InvalidArgument and names each bad field and its remedy.
func Load(path string, dirs Dirs) (*Policy, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("reading the policy: %w", err)
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	if err != nil {
		return nil, fmt.Errorf("reading the policy: %w", err)
	}
	p, err := Parse(data, dirs)
	if err != nil {
		return nil, fmt.Errorf("policy %s: %w", safetext.Escape(path), err)
	}
	return p, nil
}

// Parse is like Load but takes the file's content. Unknown keys, repeated keys and further documents are errors, so that no rule
// is silently ignored.
func Parse(data []byte, dirs Dirs) (*Policy, error) {
	if len(data) > maxFileBytes {
		return nil, fmt.Errorf("the file is larger than the limit of %d MiB: %w", maxFileBytes>>20, errdefs.ErrInvalidArgument)
	}
	f, r := parseFile(data)
	if len(r.problems) > 0 {
		if cause := yamlspace.Diagnose(data, countProblems); cause != "" {
			r.problems = append([]string{cause}, r.problems...)
		}
		return nil, fmt.Errorf("%s: %w", r.String(), errdefs.ErrInvalidArgument)
	}
	p := &Policy{allow: f.Allow, dirs: dirs}
	for i, name := range p.allow.Capabilities {
		p.allow.Capabilities[i] = capability(name)
	}
	return p, nil
}

func parseFile(data []byte) (f file, r report) {
	if r.decode(data, &f) {
		r.validate(&f)
	}
	return f, r
}

func countProblems(data []byte) int {
	_, r := parseFile(data)
	return len(r.problems) + r.omitted
}

// AllowsCNIInstall reports whether the node may install the built-in pod network.
func (p *Policy) AllowsCNIInstall() bool { return p.allow.Network.InstallCNI }

// AllowsInbound reports whether the cluster may open connections to pods.
func (p *Policy) AllowsInbound() bool { return p.allow.Network.Inbound }

// AllowsHostRoutes reports whether the node may route the host's own traffic to the cluster.
func (p *Policy) AllowsHostRoutes() bool { return p.allow.Network.HostRoutes }

// AllowsHostInbound reports whether the cluster may open connections to the host's own ports.
func (p *Policy) AllowsHostInbound() bool { return p.allow.Network.HostInbound }

// AllowsNodePort reports whether a NodePort may be served at the host's addresses.
func (p *Policy) AllowsNodePort(port uint16) bool {
	return listsPort(p.allow.Network.NodePorts, int32(port))
}

// AllowsNodeLogs reports whether the node may read the host's system logs.
func (p *Policy) AllowsNodeLogs() bool { return p.allow.NodeLogs }

// CapturedCIDRs returns the destinations whose pod traffic may be sent to the cluster.
func (p *Policy) CapturedCIDRs() (cidrs []netip.Prefix) {
	for _, text := range p.allow.Network.CapturedCIDRs {
		cidrs = append(cidrs, netip.MustParsePrefix(text)) // Parse validated it
	}
	return cidrs
}

// capability normalizes a capability name to upper case without the CAP_ prefix.
func capability(name string) string { return strings.TrimPrefix(strings.ToUpper(name), "CAP_") }
