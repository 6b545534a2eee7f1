// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"testing"
	"testing/synctest"
	"time"
)

// responseBytes is the size of a response of two frames.
const responseBytes = 20_000

// respond sends one response for each request.
func respond(f *Flow) {
	defer f.Close()
	f.Confirm()
	for _, err := f.Receive(); err == nil; _, err = f.Receive() {
		if f.Send(make([]byte, chunkBytes)) != nil || f.Send(make([]byte, responseBytes-chunkBytes)) != nil {
			return
		}
	}
}

// request keeps one request in flight until the flow ends.
func request(f *Flow) {
	for f.Send([]byte{1}) == nil {
		for left := responseBytes; left > 0; {
			data, err := f.Receive()
			if err != nil {
				return
			}
			left -= len(data)
		}
	}
}

// startRequests returns the host's end of a tunnel on which flows have sent requests for long enough to get their lanes.
func startRequests(t *testing.T, flows int) *Resumable {
	t.Helper()
	w := &wan{roundTrip: 80 * time.Millisecond, rate: 5_000_000}
	host, _ := w.start(t, respond)
	for range flows {
		go request(openFlow(t, host, 1, holdPort))
		elapse(w.roundTrip / time.Duration(flows))
	}
	elapse(5 * time.Second)
	return host
}

func TestOnlyAResponseOfTwoFramesGetsTwoLanes(t *testing.T) {
	for name, c := range map[string]struct {
		size    int
		backlog bool
		want    int
	}{
		"one frame":                        {size: chunkBytes + frameOverhead, want: 1},
		"two frames":                       {size: responseBytes, want: 2},
		"two frames beside a backlog":      {size: responseBytes, backlog: true, want: 1},
		"two full frames from a transfer":  {size: 2 * (chunkBytes + frameOverhead), want: 1},
		"many full frames from a transfer": {size: openingWindow, want: 1},
	} {
		if got := lanesFor(c.size, c.backlog); got != c.want {
			t.Errorf("%s: the flow gets %d lanes, want %d", name, got, c.want)
		}
	}
}

func TestResumableGivesEachFrameOfAShortResponseItsOwnLane(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const flows = 8
		if got := startRequests(t, flows).laneCount(); got <= flows*3/2 || got > 2*flows {
			t.Errorf("%d flows have %d lanes, want about two each", flows, got)
		}
	})
}

func TestResumableSpreadsRequestsOverThePeersLanes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const flows = 8
		host := startRequests(t, flows)
		host.mu.Lock()
		defer host.mu.Unlock()
		used := 0
		for _, c := range host.lanes {
			if c.bytes > 0 {
				used++
			}
		}
		if used < flows*3/4 || host.main.bytes > 0 {
			t.Errorf("the requests of %d flows are on %d lanes, and %d bytes are on the main connection", flows, used, host.main.bytes)
		}
	})
}
