// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package enforce

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// resolveTimeout bounds the lookup of a target's host name. It leaves time for the response within the caller's deadline.
const resolveTimeout = 2 * time.Second

// hostNetworkPod requests the host's network namespace and nothing else. A policy that allows it gains nothing from limiting targets.
var hostNetworkPod = &runtimeapi.PodSandboxConfig{Linux: &runtimeapi.LinuxPodSandboxConfig{
	SecurityContext: &runtimeapi.LinuxSandboxSecurityContext{NamespaceOptions: &runtimeapi.NamespaceOption{Network: runtimeapi.NamespaceMode_NODE}},
}}

// Targets limits network probes and hooks, which the host sends from its own network namespace, to the addresses that the runtime
// reports for their pod. It replaces a host name with the address that it checked, so that no second lookup can change the target.
// The prober follows redirects only to the same host, and therefore only to that address.
//
// The zero value is ready to use. Its methods return gRPC statuses and modify the request's action in place.
type Targets struct {
	// Resolve returns the addresses of a host name. If nil, the system's resolver is used.
	Resolve func(ctx context.Context, network, name string) ([]netip.Addr, error)

	// lastSandbox maps a pod address to the ID of the sandbox that last had it. It saves a search and is verified on each use.
	lastSandbox sync.Map
}

// Probe checks the target of a probe. A denial is an error and not a failed probe, so it never restarts a container.
func (t *Targets) Probe(ctx context.Context, g Guard, req host.ProbeRequest) error {
	var name *string
	switch {
	case !g.limitsTargets(ctx):
		return nil
	case req.HTTPGet != nil:
		name = &req.HTTPGet.Host
	case req.TCP != nil:
		name = &req.TCP.Host
	case req.GRPC != nil:
		name = &req.GRPC.Host
	default:
		return nil // the host rejects a probe without an action
	}
	wanted, uid := t.addresses(ctx, *name), string(req.PodUID)
	address, err := t.findProbed(ctx, g, uid, wanted)
	switch {
	case err != nil:
		return err
	case !address.IsValid():
		return g.report(errTarget("probe", *name), "probe", uid)
	}
	keepHostHeader(req.HTTPGet, address)
	*name = address.String()
	return nil
}

// Hook checks the target of an HTTP hook against the sandbox of the hook's container.
func (t *Targets) Hook(ctx context.Context, g Guard, req host.HookRequest) error {
	if req.HTTPGet == nil || req.JoinOnly || !g.limitsTargets(ctx) {
		return nil
	}
	containers, err := g.Runtime.ListContainers(ctx, &runtimeapi.ListContainersRequest{Filter: &runtimeapi.ContainerFilter{Id: req.ContainerID}})
	if err != nil {
		return err
	}
	if len(containers.GetContainers()) != 1 {
		return status.Errorf(codes.NotFound, "container %q does not exist", req.ContainerID)
	}
	sandbox, err := g.ownSandbox(ctx, containers.GetContainers()[0].GetPodSandboxId(), "")
	if err != nil {
		return err
	}
	address := addressOf(sandbox, t.addresses(ctx, req.HTTPGet.Host))
	if !address.IsValid() {
		return g.report(errTarget(req.Kind+" hook", req.HTTPGet.Host), "hook", string(req.PodUID))
	}
	keepHostHeader(req.HTTPGet, address)
	req.HTTPGet.Host = address.String()
	return nil
}

func (g Guard) limitsTargets(ctx context.Context) bool {
	return g.Policy != nil && g.Policy.Sandbox(ctx, hostNetworkPod) != nil
}

func errTarget(what, name string) error {
	return fmt.Errorf("host policy does not allow a %s to %q, which is not an address of the pod (allow.hostNamespaces: [network]): %w",
		safetext.Short(what), safetext.Short(name), errdefs.ErrPermissionDenied)
}

// addresses returns the addresses that name stands for. A name that does not resolve has none and is denied like any other,
// so the error reveals nothing about the host's DNS.
func (t *Targets) addresses(ctx context.Context, name string) []netip.Addr {
	if address, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{address.Unmap()}
	}
	resolve := t.Resolve
	if resolve == nil {
		resolve = net.DefaultResolver.LookupNetIP
	}
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	found, _ := resolve(ctx, "ip", name)
	for i := range found {
		found[i] = found[i].Unmap()
	}
	return found
}

// findProbed returns the first wanted address that the pod has, or the zero Addr. A probe without a pod has no valid target.
func (t *Targets) findProbed(ctx context.Context, g Guard, uid string, wanted []netip.Addr) (netip.Addr, error) {
	if uid == "" {
		return netip.Addr{}, nil
	}
	for _, address := range wanted {
		last, _ := t.lastSandbox.Load(address)
		if id, known := last.(string); known {
			if sandbox, err := g.ownSandbox(ctx, id, uid); err != nil || addressOf(sandbox, wanted) == address {
				return address, err
			}
		}
	}
	filter := &runtimeapi.PodSandboxFilter{LabelSelector: map[string]string{cri.LabelPodUID: uid}}
	list, err := g.Runtime.ListPodSandbox(ctx, &runtimeapi.ListPodSandboxRequest{Filter: filter})
	if err != nil {
		return netip.Addr{}, err
	}
	stopped := true
	for _, item := range list.GetItems() {
		sandbox, err := g.ownSandbox(ctx, item.GetId(), uid)
		if err != nil {
			return netip.Addr{}, err
		}
		if address := addressOf(sandbox, wanted); address.IsValid() {
			t.lastSandbox.Store(address, item.GetId())
			return address, nil
		}
		stopped = stopped && item.GetState() != runtimeapi.PodSandboxState_SANDBOX_READY
	}
	if stopped { // the probe raced with the pod's termination, which is no violation
		return netip.Addr{}, status.Error(codes.Unavailable, "the pod has no running sandbox")
	}
	return netip.Addr{}, nil
}

// ownSandbox returns a sandbox's status, or nil if the sandbox is gone, is not Tombolo's, or belongs to a pod other than uid.
// An empty uid matches every pod, for a hook, whose container determines the sandbox.
func (g Guard) ownSandbox(ctx context.Context, id, uid string) (*runtimeapi.PodSandboxStatus, error) {
	resp, err := g.Runtime.PodSandboxStatus(ctx, &runtimeapi.PodSandboxStatusRequest{PodSandboxId: id})
	if err != nil && status.Code(err) != codes.NotFound {
		return nil, err
	}
	if labels := resp.GetStatus().GetLabels(); !cri.IsLabelled(labels) || uid != "" && labels[cri.LabelPodUID] != uid {
		return nil, nil
	}
	return resp.GetStatus(), nil
}

// addressOf returns the first wanted address that the sandbox has, or the zero Addr.
func addressOf(sandbox *runtimeapi.PodSandboxStatus, wanted []netip.Addr) netip.Addr {
	if sandbox.GetLinux().GetNamespaces().GetOptions().GetNetwork() == runtimeapi.NamespaceMode_NODE {
		return netip.Addr{} // its addresses are the host's
	}
	own := []string{sandbox.GetNetwork().GetIp()}
	for _, ip := range sandbox.GetNetwork().GetAdditionalIps() {
		own = append(own, ip.GetIp())
	}
	for _, address := range wanted {
		if slices.Contains(own, address.String()) {
			return address
		}
	}
	return netip.Addr{}
}

// keepHostHeader preserves the Host header of a request whose host name is about to be replaced with address. req may be nil.
func keepHostHeader(req *host.HTTPRequest, address netip.Addr) {
	if req == nil || req.Host == address.String() || slices.ContainsFunc(req.Headers, func(h host.Header) bool { return strings.EqualFold(h.Name, "Host") }) {
		return
	}
	req.Headers = append(req.Headers, host.Header{Name: "Host", Value: net.JoinHostPort(req.Host, strconv.Itoa(int(req.Port)))})
}
