// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/binaries"
	"github.com/tombolo-dev/tombolo/test/bubble"
)

func TestTransferKeepsTheLinksQueueShort(t *testing.T) {
	const size = 3 << 20
	binary, err := new(binaries.Finder).Find("", writeBinary(t, "v2", size), runtime.GOARCH)
	must(t, err)
	for name, link := range map[string]struct {
		rate             int
		roundTrip, delay time.Duration
	}{
		"256 kbit/s": {32 << 10, 100 * time.Millisecond, 300 * time.Millisecond},
		"2 Mbit/s":   {256 << 10, 50 * time.Millisecond, 2 * queueDelay},
		"20 Mbit/s":  {2560 << 10, 50 * time.Millisecond, 2 * queueDelay},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				host, began := newFakeHost(), time.Now()
				host.rate, host.roundTrip = link.rate, link.roundTrip
				sender := transfer{host: host, clock: clock.RealClock{}, proceed: func(bool) error { return nil }}
				must(t, sender.run(t.Context(), binary, ""))
				if delay := slices.Max(host.delays); delay > link.delay || host.trial != binary.Sum {
					t.Errorf("the queue grew to %s, and the host tries %q", delay, host.trial)
				}
				if took, least := time.Since(began), size*time.Second/time.Duration(link.rate); took > 3*least {
					t.Errorf("the transfer took %s on a link that needs %s", took, least)
				}
			})
		})
	}
}
