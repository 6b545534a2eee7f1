// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func liveHeap() int {
	runtime.GC()
	runtime.GC() // empties the pools of buffers
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func openFrame(id uint64, source, destination string) *networkpb.Frame {
	open := &networkpb.Open{Protocol: networkpb.Protocol_PROTOCOL_TCP, Source: source, Destination: destination}
	return &networkpb.Frame{Flow: id, Kind: &networkpb.Frame_Open{Open: open}}
}

func TestCanceledDownloadsOnASlowLinkTakeBoundedMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link := make(chan *networkpb.Batch) // carries nothing until the test reads it
		node := start(t, make(chan *networkpb.Batch), link, StreamLimits, func(f *Flow) {
			f.Confirm()
			flood(f)
		})
		var id uint64
		download := func(pod byte) (accepted bool) {
			id += 2
			node.deliver(openFrame(id, target(pod, 80).Source.String(), "10.96.0.1:80"))
			accepted = len(node.Flows()) == 1
			node.deliver(abortFrame(id, networkpb.Reason_REASON_RESET))
			return accepted
		}
		before := liveHeap()
		for range 8000 {
			download(1)
		}
		if heap := liveHeap() - before; heap > StreamLimits.Budget {
			t.Errorf("the closed flows hold %d MiB", heap>>20)
		}
		if !download(2) {
			t.Error("the flow of another pod was rejected")
		}
		for drained := false; !drained; {
			select {
			case <-link:
				synctest.Wait()
			default:
				drained = true
			}
		}
		if !download(1) {
			t.Error("the pod's flow was rejected although its data has been sent")
		}
	})
}

func TestFlowKeepsNoLongAddress(t *testing.T) {
	long := "[fe80::1%" + strings.Repeat("z", 1<<19) + "]:1"
	for _, addresses := range [][2]string{{long, "10.96.0.1:80"}, {"10.251.0.2:1", long}} {
		synctest.Test(t, func(t *testing.T) {
			e := alone(t)
			e.deliver(openFrame(2, "[fe80:1111:2222:3333:4444:5555:6666:7777%veth0123456789a]:65535", "10.96.0.1:80"))
			if len(e.Flows()) != 1 {
				t.Error("the flow from a link-local address was rejected")
			}
			e.deliver(openFrame(4, addresses[0], addresses[1]))
			if len(e.result) == 0 {
				t.Error("the Session has accepted an address of 512 KiB")
			}
		})
	}
}

func TestFramesOutOfOrderTakeBoundedMemory(t *testing.T) {
	r, before := newReorder(), liveHeap()
	for number := uint64(2); ; number++ {
		report := &networkpb.Report{}
		for range networkpb.MaxElements - 8 {
			report.Warnings = append(report.Warnings, &networkpb.Warning{})
		}
		frames := []*networkpb.Frame{{Flow: 1, Kind: &networkpb.Frame_Report{Report: report}}}
		if _, err := r.add(nil, &networkpb.Segment{Frames: frames, Numbers: []uint64{number}, Distances: []uint64{1}}); err != nil {
			break
		}
	}
	if heap := liveHeap() - before; heap > 2*maxSpanBytes {
		t.Errorf("the frames hold %d MiB", heap>>20)
	}
	runtime.KeepAlive(r)
}
