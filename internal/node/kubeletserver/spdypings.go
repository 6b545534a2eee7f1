// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import "encoding/binary"

const (
	// spdyPing is the SPDY/3 control frame type of PING, and spdyPingBody the length of its payload (an ID).
	spdyPing     = 6
	spdyPingBody = 4
	// spdyGoAway is the SPDY/3 control frame type of GOAWAY, and spdyGoAwayBody the length of its payload (stream ID and status).
	spdyGoAway     = 7
	spdyGoAwayBody = 8
	// maxHeldPings limits the bytes of PING frames that are buffered for one client.
	maxHeldPings = 64 * (spdyHeaderBytes + spdyPingBody)
)

// spdyPings filters a SPDY client's input: it holds back PING frames and drops GOAWAY frames. It is not safe for concurrent use.
//
// A client sends GOAWAY just before it closes its connection, and that close is propagated anyway. The runtime's streaming server
// stops reading at a GOAWAY, so it would never see the close and would leave the command running.
type spdyPings struct {
	// start buffers an incomplete frame header or PING frame.
	start []byte
	// body is the number of payload bytes remaining in the current frame, 0 between frames.
	body   uint32
	ping   bool
	goAway bool
	// held buffers the PING frames that have not been forwarded yet.
	held []byte
	// release requests that the held frames be forwarded as soon as the current frame ends.
	release bool
}

// split appends chunk to rest without its PING and GOAWAY frames, and holds the PINGs. It buffers an incomplete header.
func (s *spdyPings) split(rest, chunk []byte) []byte {
	for len(chunk) > 0 {
		if s.body == 0 {
			n := min(len(chunk), spdyHeaderBytes-len(s.start))
			s.start = append(s.start, chunk[:n]...)
			chunk = chunk[n:]
			if len(s.start) == spdyHeaderBytes {
				rest = s.begin(rest)
			}
			continue
		}
		n := min(len(chunk), int(s.body))
		switch {
		case s.ping:
			s.start = append(s.start, chunk[:n]...)
		case !s.goAway:
			rest = append(rest, chunk[:n]...)
		}
		chunk = chunk[n:]
		s.body -= uint32(n) //nolint:gosec // n is at most s.body
		if s.body == 0 {
			rest = s.end(rest)
		}
	}
	return rest
}

// end finishes a frame whose payload is complete, and appends the held PINGs to rest if their release was requested.
func (s *spdyPings) end(rest []byte) []byte {
	if s.ping {
		s.held = append(s.held, s.start...)
		s.start = s.start[:0]
	}
	if s.release {
		rest = append(rest, s.take()...)
	}
	return rest
}

// begin parses a complete SPDY frame header: a control bit, then a 15-bit version and 16-bit type (or a stream ID in a data
// frame), 8 bits of flags and a 24-bit length.
func (s *spdyPings) begin(rest []byte) []byte {
	s.body = spdyBodyBytes(s.start)
	control, kind := s.start[0]&0x80 != 0, binary.BigEndian.Uint16(s.start[2:])
	s.ping = control && kind == spdyPing && s.body == spdyPingBody && len(s.held) < maxHeldPings
	s.goAway = control && kind == spdyGoAway && s.body == spdyGoAwayBody
	if s.ping {
		return rest
	}
	if !s.goAway {
		rest = append(rest, s.start...)
	}
	s.start = s.start[:0]
	return rest
}

// betweenFrames reports whether the input forwarded so far ends on a frame boundary.
func (s *spdyPings) betweenFrames() bool { return s.body == 0 || s.ping || s.goAway }

func (s *spdyPings) take() []byte {
	held := s.held
	s.held, s.release = nil, false
	return held
}
