// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package codec

import (
	"bytes"
	"testing"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/tombolo-dev/tombolo/test/heap"
)

// A pod's volumes are sent eight at a time, and each call holds its buffer until the host responds.
func TestEncodedMessagesHoldAboutTheirSize(t *testing.T) {
	for _, size := range []int{10, 40 << 10, 140 << 10} {
		message := wrapperspb.Bytes(bytes.Repeat([]byte{1}, size))
		before := heap.LiveMiB()
		var inFlight []mem.BufferSlice
		for range 200 {
			wire, err := Codec{}.Marshal(message)
			if err != nil {
				t.Fatal(err)
			}
			inFlight = append(inFlight, wire)
		}
		if held := heap.LiveMiB() - before; held > 40 {
			t.Errorf("200 messages of %d bytes hold %d MiB", size, held)
		}
		decoded := &wrapperspb.BytesValue{}
		if err := (Codec{}).Unmarshal(inFlight[0], decoded); err != nil || !bytes.Equal(decoded.GetValue(), message.GetValue()) {
			t.Errorf("a message of %d bytes was decoded to %d bytes, %v", size, len(decoded.GetValue()), err)
		}
	}
}
