// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"bytes"
	"testing"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/proto"
)

func TestDecodingLimitsTheElementsOfAMessage(t *testing.T) {
	opening := func(count int) *Segment {
		s := &Segment{}
		for range count {
			s.Frames = append(s.Frames, &Frame{Flow: 1, Kind: &Frame_Open{Open: &Open{Protocol: Protocol_PROTOCOL_TCP, Source: "a", Destination: "b"}}})
			s.Numbers, s.Distances = append(s.Numbers, 1<<40), append(s.Distances, 1)
		}
		return s
	}
	for name, tc := range map[string]struct {
		segment *Segment
		valid   bool
	}{
		"the most that a sender repeats": {opening(512), true},
		"frames":                         {opening(MaxElements), false},
		"numbers":                        {&Segment{Numbers: make([]uint64, MaxElements)}, false},
		"warnings":                       {&Segment{Frames: []*Frame{{Kind: &Frame_Report{Report: &Report{Warnings: make([]*Warning, MaxElements)}}}}}, false},
	} {
		wire, err := proto.Marshal(tc.segment)
		if err != nil {
			t.Fatal(err)
		}
		for _, err := range []error{new(Segment).Decode(wire), new(Segment).DecodeFrom(NewReader(bytes.NewReader(wire)), len(wire))} {
			if tc.valid && err != nil || !tc.valid && !errdefs.IsInvalidArgument(err) {
				t.Errorf("%s: decoding returned %v", name, err)
			}
		}
	}
}
