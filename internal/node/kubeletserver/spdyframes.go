// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"encoding/binary"
	"io"
)

const (
	spdyHeaderBytes = 8
	// spdyFin is the flag that marks a stream's last frame.
	spdyFin = 1
	// spdySynReply is the first word of a SYN_REPLY frame: the control bit, the version 3 and the type 2. A data frame starts with the ID
	// of its stream instead.
	spdySynReply = 0x80030002
)

// spdyPingFrame is a PING with the ID 1.
var spdyPingFrame = []byte{0x80, 3, 0, spdyPing, 0, 0, 0, spdyPingBody, 0, 0, 0, 1}

// spdyBodyBytes returns the payload length from a SPDY frame header.
func spdyBodyBytes(header []byte) uint32 { return binary.BigEndian.Uint32(header[4:]) & 0xffffff }

// spdyAccepts reports whether a whole frame is the SYN_REPLY of a stream.
func spdyAccepts(frame []byte, stream uint32) bool {
	body := frame[spdyHeaderBytes:]
	return binary.BigEndian.Uint32(frame) == spdySynReply && len(body) >= 4 && binary.BigEndian.Uint32(body) == stream
}

// spdyDataFrame returns a data frame. The payload must be shorter than 16 MiB.
func spdyDataFrame(stream, flags uint32, payload []byte) []byte {
	frame := make([]byte, 0, spdyHeaderBytes+len(payload))
	frame = binary.BigEndian.AppendUint32(frame, stream)
	frame = binary.BigEndian.AppendUint32(frame, flags<<24|uint32(len(payload))) //nolint:gosec // the length has 24 bits
	return append(frame, payload...)
}

// spdyStreamWriter turns each write into a data frame of one stream.
type spdyStreamWriter struct {
	to io.Writer
	id uint32
}

func (w spdyStreamWriter) Write(payload []byte) (int, error) {
	if _, err := w.to.Write(spdyDataFrame(w.id, 0, payload)); err != nil {
		return 0, err
	}
	return len(payload), nil
}
