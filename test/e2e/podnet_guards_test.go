// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// peerCaller calls the peer port of the node nat, whatever the destination of a flow.
type peerCaller struct {
	*peer.Client
	log string
}

// peerNode returns a Node that publishes a record.
func (m *mesh) peerNode(name string, record peer.Record) *v1.Node {
	m.Helper()
	text, err := json.Marshal(record)
	must(m.T, err)
	return &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{networkpb.AnnotationPeer: string(text)}}}
}

// natDirectory returns a directory in which the node nat, at its current address, holds all IPv4 addresses.
func (m *mesh) natDirectory() *peer.Directory {
	m.Helper()
	node, err := m.client().CoreV1().Nodes().Get(m.Context(), m.nat.name, metav1.GetOptions{})
	must(m.T, err)
	var record peer.Record
	must(m.T, json.Unmarshal([]byte(node.Annotations[networkpb.AnnotationPeer]), &record))
	record.PodCIDRs = []netip.Prefix{netip.PrefixFrom(netip.IPv4Unspecified(), 0)}
	return peer.NewDirectory([]*v1.Node{m.peerNode(node.Name, record)}, nil, record.PodCIDRs)
}

func (m *mesh) newIdentity() *peer.Identity {
	m.Helper()
	identity, err := peer.NewIdentity()
	must(m.T, err)
	return identity
}

// tokenHello returns the credentials of a gateway with a service account's token for a key.
func (m *mesh) tokenHello(account string, identity *peer.Identity) *networkpb.PeerHello {
	m.Helper()
	token, err := m.client().CoreV1().ServiceAccounts(m.namespace).CreateToken(m.Context(), account, &authenticationv1.TokenRequest{
		Spec: authenticationv1.TokenRequestSpec{Audiences: []string{peer.Audience(identity.Key)}},
	}, metav1.CreateOptions{})
	must(m.T, err)
	return &networkpb.PeerHello{Token: token.Status.Token}
}

func (m *mesh) newCaller(identity *peer.Identity, hello *networkpb.PeerHello) peerCaller {
	m.Helper()
	log, err := os.Create(filepath.Join(m.TempDir(), "caller.log"))
	must(m.T, err)
	directory := m.natDirectory()
	client := peer.NewClient(peer.ClientOptions{
		Identity: identity, Directory: func() *peer.Directory { return directory }, Hello: func() *networkpb.PeerHello { return hello },
		Metrics: tunnel.NewMetrics(nil), Clock: clock.RealClock{}, Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	m.Cleanup(func() {
		client.Close()
		must(m.T, log.Close())
	})
	return peerCaller{client, log.Name()}
}

// gatewayCaller returns a caller with a gateway's valid credentials.
func (m *mesh) gatewayCaller() peerCaller {
	m.Helper()
	identity := m.newIdentity()
	return m.newCaller(identity, m.tokenHello(gatewayAccount, identity))
}

// connect opens a TCP flow, and returns nil if the destination accepted it.
func (c peerCaller) connect(source, destination string) error {
	flow, err := c.Open(tunnel.Target{
		Protocol: networkpb.Protocol_PROTOCOL_TCP, Source: netip.AddrPortFrom(netip.MustParseAddr(source), 40000), Destination: netip.MustParseAddrPort(destination),
	})
	if err != nil {
		return err
	}
	defer flow.Close()
	return flow.AwaitConfirmation()
}

func (m *mesh) requireAbort(c peerCaller, source, destination string, reason networkpb.Reason) {
	m.Helper()
	if err := c.connect(source, destination); !errors.Is(err, tunnel.AbortError(reason)) {
		m.Errorf("a flow from %s to %s: %v, want %v", source, destination, err, reason)
	}
}

// testPeerAuthentication checks that the node rejects each kind of wrong credentials, for the right reason.
func (m *mesh) testPeerAuthentication() {
	must(m.T, m.gatewayCaller().connect(m.remote.ip, m.natPod.backend()))
	identity := m.newIdentity()
	const wrongToken = "the token is not that of --gateway-service-account"
	for _, tc := range []struct {
		name            string
		hello           *networkpb.PeerHello
		source, refusal string
	}{
		{"no credentials", &networkpb.PeerHello{}, m.remote.ip, "no token"},
		{"another service account", m.tokenHello("default", identity), m.remote.ip, wrongToken},
		{"a token for another key", m.tokenHello(gatewayAccount, m.newIdentity()), m.remote.ip, wrongToken},
		{"the name of another node", &networkpb.PeerHello{Node: m.ssh.name}, m.sshPod.ip, "not in the annotation of its Node"},
	} {
		m.step(tc.name, func(m *mesh) {
			caller := m.newCaller(identity, tc.hello)
			m.requireAbort(caller, tc.source, m.natPod.backend(), networkpb.Reason_REASON_LINK_DOWN)
			eventually(m.T, usual, "the node's refusal", func() error {
				log, err := os.ReadFile(caller.log)
				if err == nil && !strings.Contains(string(log), tc.refusal) {
					err = errors.New("the caller logged: " + string(log))
				}
				return err
			})
		})
	}
}

// testPeerAddresses checks that an authenticated caller can use only its own sources, and reach only the node's own pods.
func (m *mesh) testPeerAddresses() {
	gateway := m.gatewayCaller()
	must(m.T, gateway.connect(m.remote.ip, m.natPod.backend()))
	for _, source := range []string{m.sshPod.ip, m.natNeighbor.ip, hostAddress(m.natPod)} {
		m.requireAbort(gateway, source, m.natPod.backend(), networkpb.Reason_REASON_UNKNOWN_SOURCE)
	}
	for _, destination := range []string{m.sshPod.backend(), m.remote.backend(), m.frontend("single")} {
		m.requireAbort(gateway, m.remote.ip, destination, networkpb.Reason_REASON_UNKNOWN_DESTINATION)
	}

	// This Node lists a free block, and also the block of another node.
	identity, stolen := m.newIdentity(), netip.PrefixFrom(netip.MustParseAddr(m.sshPod.ip), 24).Masked()
	own := m.freeBlock()
	node, err := m.client().CoreV1().Nodes().Create(m.Context(),
		m.peerNode("impostor", peer.Record{Version: peer.RecordVersion, Key: identity.Key, PodCIDRs: []netip.Prefix{own, stolen}}), metav1.CreateOptions{})
	must(m.T, err)
	defer func() { must(m.T, m.client().CoreV1().Nodes().Delete(m.Context(), node.Name, metav1.DeleteOptions{})) }()
	caller, source := m.newCaller(identity, &networkpb.PeerHello{Node: node.Name}), own.Addr().Next().Next().String()
	eventually(m.T, usual, "a flow from the Node's own block", func() error { return caller.connect(source, m.natPod.backend()) })
	for _, forged := range []string{m.sshPod.ip, m.natNeighbor.ip, m.remote.ip} {
		m.requireAbort(caller, forged, m.natPod.backend(), networkpb.Reason_REASON_UNKNOWN_SOURCE)
	}
	m.requireAbort(caller, source, m.sshPod.backend(), networkpb.Reason_REASON_UNKNOWN_DESTINATION)
}

// freeBlock returns a /24 of the pool that no Lease claims.
func (m *mesh) freeBlock() netip.Prefix {
	m.Helper()
	leases := m.kubectl("get", "leases", "--namespace", v1.NamespaceNodeLease, "--output=name")
	for address := testbed.TomboloPool().Addr().As4(); ; address[2]++ {
		if block := netip.PrefixFrom(netip.AddrFrom4(address), 24); !strings.Contains(leases, networkpb.LeaseName(block)) {
			return block
		}
	}
}

// testInboundForbidden checks that a host policy without allow.network.inbound stops every way in, and no way out.
func (m *mesh) testInboundForbidden() {
	caller := m.gatewayCaller() // keeps the address that the node is about to withdraw
	must(m.T, caller.connect(m.remote.ip, m.natPod.backend()))
	nodePort := m.nodePort("port-forbidden", m.natPod.name, v1.ServiceExternalTrafficPolicyCluster)(m.nat)
	m.awaitSource(m.machine, nodePort, m.natPod)

	m.writeHostPolicy("")
	m.nat.switchHost(m.T, m.env.binary)
	m.awaitEvent(m.serve(m.nat, "nat-closed"), unreachable, "allow.network.inbound")
	m.awaitPath(m.natPod, m.sshPod)
	m.awaitPath(m.natNeighbor, m.natPod)
	m.awaitFailure(m.remote, "connect "+m.natPod.backend(), refused)
	must(m.T, m.checkFailure(m.sshPod, "connect "+m.natPod.backend(), "dial tcp"))
	must(m.T, m.checkFailure(m.machine, "name tcp "+nodePort+" 1", "reset"))
	if err := caller.connect(m.remote.ip, m.natPod.backend()); err == nil {
		m.Error("the host accepted a flow from a gateway that still knew the node's address")
	}

	m.writeHostPolicy("inbound: true")
	m.nat.switchHost(m.T, m.env.binary)
	m.awaitPath(m.remote, m.natPod)
}
