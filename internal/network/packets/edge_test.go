// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"errors"
	"net/netip"
	"testing"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

func newIdleSession() *tunnel.Session {
	return tunnel.NewSession(nil, tunnel.Options{Limits: tunnel.PeerLimits, Metrics: tunnel.NewMetrics(nil), Clock: clock.RealClock{}})
}

func TestExpiryLeavesANewConnectionOnTheSamePorts(t *testing.T) {
	var ended int
	d := NewEdge(EdgeOptions{Group: func(Connection) string { return "" }, Ended: func(Tracked) { ended++ }})
	session := newIdleSession()
	for want, reused := range []bool{true, false} {
		d.accept(tcp4, session, false).pinned = false
		d.table.now += unansweredTimeout
		expired := d.sweep()
		if reused {
			d.accept(tcp4, session, false)
		}
		for _, e := range expired {
			d.expire(e)
		}
		if len(expired) != 1 || ended != want {
			t.Errorf("reused: %t; %d entries have expired, and %d connections have ended, want 1 and %d", reused, len(expired), ended, want)
		}
	}
}

func TestSYNEndsTheEntryOfAnEarlierConnection(t *testing.T) {
	var passed int
	d := NewEdge(EdgeOptions{
		Group: func(Connection) string { return "" }, Pass: func(_, _ []byte) { passed++ },
		Existing: []Tracked{{Connection: tcp4, Frontend: tcp4.Destination}},
	})
	for want, flags := range []byte{tcpACK, tcpSYN, tcpACK} {
		d.fromDevice(make([]byte, offloadBytes), message(tcp4, flags, nil)[headerBytes:])
		if passed != want {
			t.Errorf("after packet %d, the flows have got %d packets, want %d", want, passed, want)
		}
	}
}

// opener is the edge of a host whose pod dials frontend, which leads to the destination of tcp4.
type opener struct {
	*Edge
	session   *tunnel.Session
	frontend  netip.AddrPort
	adoptions int
}

type discardingDevice struct{ Device }

func (discardingDevice) Write(_, _ []byte) {}

func newOpener(frontend netip.AddrPort) *opener {
	o := &opener{frontend: frontend}
	o.Edge = NewEdge(EdgeOptions{Device: discardingDevice{}, Group: func(Connection) string { return "" }, Adopt: func(Tracked) error {
		o.adoptions++
		return nil
	}})
	o.session = newIdleSession()
	return o
}

// offer opens the flow of a SYN.
func (o *opener) offer(sequence byte) error {
	syn := tunnel.FirstPacket{Header: tcpHeader(tcpSYN)}
	syn.Header[tcpSequence] = sequence
	target := tunnel.Target{Protocol: networkpb.Protocol_PROTOCOL_TCP, Source: tcp4.Source, Destination: o.frontend}
	target.Packets = o.Offer(target, syn)
	_, err := o.session.Open(target)
	return err
}

// reply delivers what a node sends for a packet of the endpoint, until the client has confirmed the connection.
func (o *opener) reply(flags byte) {
	if o.frontend != tcp4.Destination {
		o.handleNotice(o.portOf(o.session), notice(kindEndpoint, tcp4, o.frontend))
	}
	o.fromTunnel(o.portOf(o.session), message(tcp4.reversed(), flags, nil), &outbox{})
}

func TestOfferIsAnsweredByTheEndpointThatTheNextHopSelects(t *testing.T) {
	o := newOpener(netip.MustParseAddrPort("10.96.0.7:80"))
	target := tunnel.Target{Protocol: networkpb.Protocol_PROTOCOL_TCP, Source: tcp4.Source, Destination: o.frontend}
	offer := o.Offer(target, tunnel.FirstPacket{Header: tcpHeader(tcpSYN)})
	offer.Bind(o.session)
	o.handleNotice(o.portOf(o.session), notice(kindEndpoint, tcp4, o.frontend))
	if offer.IsAnswered() {
		t.Fatal("the offer is answered before any reply")
	}
	o.reply(tcpSYN | tcpACK)
	if !offer.IsAnswered() {
		t.Error("the offer is not answered after the endpoint's reply")
	}
}

// A stalled process can read the reply before it reads a retransmission from the kernel's queue.
func TestLateRetransmissionOfASYNLeavesItsConnection(t *testing.T) {
	for _, frontend := range []netip.AddrPort{tcp4.Destination, netip.MustParseAddrPort("10.96.0.7:80")} {
		o := newOpener(frontend)
		if err := errors.Join(o.offer(1), o.offer(1)); err != nil {
			t.Fatalf("%s: a SYN without a reply was not offered: %v", frontend, err)
		}
		o.reply(tcpSYN | tcpACK)
		if err := o.offer(1); tunnel.ReasonOf(err) != networkpb.Reason_REASON_PACKETS {
			t.Errorf("%s: the late retransmission got %v", frontend, err)
		}
		o.reply(tcpACK)
		if o.adoptions != 1 {
			t.Errorf("%s: the connection got %d conntrack entries", frontend, o.adoptions)
		}
		if err := o.offer(2); err != nil {
			t.Errorf("%s: another connection from the same port was not offered: %v", frontend, err)
		}
		o.reply(tcpRST | tcpACK)
		if err := o.offer(2); err != nil {
			t.Errorf("%s: a refused SYN was not offered again: %v", frontend, err)
		}
		if len(o.table.bySYN) > len(o.table.entries) {
			t.Errorf("%s: the table has %d SYNs for %d entries", frontend, len(o.table.bySYN), len(o.table.entries))
		}
	}
}

func TestSYNBehindTheClientsACKLeavesItsConnection(t *testing.T) {
	o := newOpener(tcp4.Destination)
	if err := o.offer(0); err != nil {
		t.Fatal(err)
	}
	o.reply(tcpSYN | tcpACK)
	send := func(flags, sequence byte) {
		header := tcpHeader(flags)
		header[tcpSequence] = sequence
		p, _ := build(tcp4, 0, header, nil)
		o.fromDevice(make([]byte, offloadBytes), p.ip())
	}
	send(tcpACK, 0)
	send(tcpSYN, 0)
	if o.Connections() != 1 {
		t.Error("the retransmission has ended the connection")
	}
	send(tcpSYN, 1)
	if o.Connections() != 0 {
		t.Error("the SYN of another connection has left the entry")
	}
}

func TestRebootedClientMayRepeatItsSYN(t *testing.T) {
	o := newOpener(tcp4.Destination)
	if err := o.offer(1); err != nil {
		t.Fatal(err)
	}
	o.reply(tcpSYN | tcpACK)
	o.table.now += synTimeout
	o.sweep()
	if err := o.offer(1); err != nil {
		t.Errorf("the SYN was not offered: %v", err)
	}
}
