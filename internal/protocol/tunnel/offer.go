// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// maxSYNBytes is the largest TCP header.
const maxSYNBytes = 60

// FirstPacket is what the last hop needs to repeat a client's first packet.
type FirstPacket struct {
	// Header is that of TCP, and empty for UDP.
	Header []byte
	// Class holds the DSCP and ECN bits.
	Class uint8
}

// PacketOffer proposes to carry a flow's connection as packets.
type PacketOffer struct {
	FirstPacket
	// Translates is set if the sender accepts replies from an endpoint other than the flow's destination.
	Translates bool
	// Resumed is the endpoint of a connection that exists already, or the zero value.
	Resumed netip.AddrPort
	// Source, if it is set, must replace the source of the flow before that opens. The connection cannot then become a flow.
	Source netip.AddrPort
	// Bind is called with the Session before the flow opens, because a reply can arrive at once. It returns the function that gets the
	// reason with which the flow ends, or nil to withdraw the offer. The peer's offers have no Bind.
	Bind func(*Session) (ended func(networkpb.Reason))
	// Answered, if it is set, reports whether any transmission of the SYN has led to a connection of packets that is still open. Bind then
	// returns nil, and no flow opens.
	Answered func() bool
}

// IsAnswered reports whether there is an offer, and whether its SYN belongs to an open connection.
func (o *PacketOffer) IsAnswered() bool { return o != nil && o.Answered != nil && o.Answered() }

// Resumes reports whether there is an offer, and whether its connection exists already.
func (o *PacketOffer) Resumes() bool { return o != nil && o.Resumed.IsValid() }

func (o *PacketOffer) encode() *networkpb.Offer {
	if o == nil {
		return nil
	}
	offer := &networkpb.Offer{Syn: o.Header, TrafficClass: uint32(o.Class), Translates: o.Translates}
	if o.Resumes() {
		offer.Resumed = o.Resumed.String()
	}
	return offer
}

func decodeOffer(offer *networkpb.Offer) (decoded *PacketOffer, err error) {
	if offer == nil {
		return nil, nil
	}
	if len(offer.GetSyn()) > maxSYNBytes || len(offer.GetResumed()) > maxAddressBytes {
		return nil, fmt.Errorf("an offer has a SYN of more than %d bytes, or an address of more than %d", maxSYNBytes, maxAddressBytes)
	}
	decoded = &PacketOffer{Translates: offer.GetTranslates()}
	decoded.Header, decoded.Class = offer.GetSyn(), uint8(offer.GetTrafficClass()) //nolint:gosec // any value is valid
	if offer.GetResumed() != "" {
		decoded.Resumed, err = netip.ParseAddrPort(offer.GetResumed())
	}
	return decoded, err
}

// PacketOffer returns the offer with which the flow was opened, or nil.
func (f *Flow) PacketOffer() *PacketOffer { return f.offer }

// Session returns the flow's tunnel.
func (f *Flow) Session() *Session { return f.session }

// openWithOffer is Open for a target with an offer.
func (s *Session) openWithOffer(t Target) (*Flow, error) {
	ended := t.Packets.Bind(s)
	switch {
	case ended != nil:
	case t.Packets.Resumes():
		return nil, AbortError(networkpb.Reason_REASON_LINK_DOWN)
	case t.Packets.IsAnswered():
		return nil, AbortError(networkpb.Reason_REASON_PACKETS)
	default:
		t.Packets = nil
		return s.Open(t)
	}
	s.mu.Lock()
	f, err := s.open(t)
	s.mu.Unlock()
	if err != nil {
		ended(ReasonOf(err))
		return nil, err
	}
	context.AfterFunc(f.ctx, func() { ended(f.AbortReason()) })
	return f, nil
}
