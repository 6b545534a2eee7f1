// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	// idleWarmUp outlasts the writeback of the installation, and the journal's next sync.
	idleWarmUp = 6 * time.Minute
	idleWindow = 30 * time.Minute
	// maxIdleFlushes is what one fsync per minute causes.
	maxIdleFlushes = 60
)

// idleScript prints the sectors written and the flushes of the disk before and after the window, and then the files that changed.
// It is a format with the seconds of the warm-up and the window.
const idleScript = `set -e
counters() { awk '{print $7, $16}' /sys/block/vda/stat; }
sleep %.0f; sync; touch /run/idle; counters
sleep %.0f; sync; counters
find / -xdev -type f -newer /run/idle`

// TestIdleHostWritesLittle measures the writes of a whole machine that is connected and runs one silent pod.
func TestIdleHostWritesLittle(t *testing.T) {
	s := startPowerSite(t)
	s.ensureJoined()
	pod := s.createPod(s.publishImage())
	s.awaitSettled()

	out, err := s.machine.Run(t.Context(), fmt.Sprintf(idleScript, idleWarmUp.Seconds(), idleWindow.Seconds()))
	must(t, err)
	var before, after struct{ sectors, flushes int }
	_, err = fmt.Sscan(out, &before.sectors, &before.flushes, &after.sectors, &after.flushes)
	must(t, err)
	written, flushes := 512*(after.sectors-before.sectors), after.flushes-before.flushes
	const perDay = int(24 * time.Hour / idleWindow)
	t.Logf("In %s, the machine wrote %d bytes with %d flushes, which is %.1f MB and %d flushes per day. These files changed:\n%s",
		idleWindow, written, flushes, float64(written*perDay)/1e6, flushes*perDay, strings.Join(linesWith(out, "/"), "\n"))
	if flushes >= maxIdleFlushes {
		t.Errorf("the disk was flushed %d times, want fewer than %d", flushes, maxIdleFlushes)
	}
	s.requireSame(pod.Pod)
}
