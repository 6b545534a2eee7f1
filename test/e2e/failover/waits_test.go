// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// synTimeout is TCP's initial retransmission timeout. Later ones double, so a client notices the end of an outage up to twice as late.
const synTimeout = time.Second

// A slowRequest is a line of netprobe slow.
type slowRequest struct {
	started time.Time
	// wait is the duration of the dial.
	wait time.Duration
	// outage is the time until the dial ended, or until a later request had connected if that was earlier. A connection to the old process
	// does not count, because it can overtake a request that the outage then catches.
	outage time.Duration
	result string
}

// parseSlowRequests parses the complete lines of a client's log.
func parseSlowRequests(log string, start podStart) (requests []slowRequest, err error) {
	for line := range strings.Lines(log[:strings.LastIndexByte(log, '\n')+1]) {
		var started, wait int64
		if _, err := fmt.Sscan(line, &started, &wait, new(string)); err != nil {
			return nil, fmt.Errorf("parsing %q: %w", line, err)
		}
		requests = append(requests, slowRequest{
			started: time.UnixMilli(started),
			wait:    time.Duration(wait) * time.Millisecond,
			result:  strings.TrimSpace(strings.SplitN(line, " ", 3)[2]),
		})
	}
	var connected time.Time // the earliest of the later requests
	for i, r := range slices.Backward(requests) {
		if !connected.IsZero() && connected.Sub(r.started) < r.wait {
			requests[i].outage = connected.Sub(r.started)
			continue
		}
		requests[i].outage = r.wait
		if ended := r.started.Add(r.wait); r.result == "ok" && ended.After(start.from) {
			connected = ended
		}
	}
	return requests, nil
}

// ownWait returns the part of the wait that Tombolo has caused. If a pod's start has prolonged the outage, it has also prolonged the
// client's backoff, of which only synTimeout counts then. A wait that no backoff explains counts fully.
func (r slowRequest) ownWait(start podStart) time.Duration {
	foreign := start.within(r.started, r.started.Add(r.outage))
	retried := r.outage + synTimeout
	if foreign > 0 && r.wait <= 2*retried {
		return min(r.wait, retried) - foreign
	}
	return r.wait - foreign
}

// lost reports whether Tombolo has caused a failure. A dial may time out only if a pod's start has made it exceed gracefulWait.
func (r slowRequest) lost(start podStart) bool {
	timedOut := strings.HasPrefix(r.result, "dial tcp") && strings.HasSuffix(r.result, "i/o timeout")
	excused := timedOut && r.outage > gracefulWait && r.ownWait(start) <= gracefulWait
	return r.result != "ok" && !excused
}

func (r slowRequest) String() string {
	return fmt.Sprintf("at %s, after %v in an outage of %v: %s", r.started.Format(time.StampMilli), r.wait, r.outage, r.result)
}

func TestOwnWaitExcludesOnlyThePodStart(t *testing.T) {
	const timeout = "dial tcp 10.0.0.1:80: i/o timeout"
	between := func(from, to int64) podStart { return podStart{time.Unix(from, 0), time.Unix(to, 0)} }
	for _, tc := range []struct {
		name, log string
		start     podStart
		// own and lost are those of the first request.
		own  time.Duration
		lost bool
	}{
		{"no pod start", "0 11000 ok\n9000 0 ok\n", podStart{}, 11 * time.Second, false},
		{"slow pod start", "0 19000 ok\n12000 0 ok\n", between(2, 11), 4 * time.Second, false},
		{"slow process", "0 19000 ok\n12000 0 ok\n", between(2, 4), 11 * time.Second, false},
		{"hang after the outage", "0 19000 ok\n4000 0 ok\n", between(1, 3), 17 * time.Second, false},
		{"path without the pod", "0 9000 ok\n200 0 ok\n1200 0 ok\n", between(1, 8), 8800 * time.Millisecond, false},
		{"overtaken before the outage", "0 11000 ok\n200 0 ok\n9000 0 ok\n", between(1, 8), 3 * time.Second, false},
		{"timeout by a slow pod start", "0 20000 " + timeout + "\n12000 0 ok\n", between(2, 11), 4 * time.Second, false},
		{"timeout in a short outage", "0 5000 " + timeout + "\n4000 0 ok\n", between(1, 3), 3 * time.Second, true},
		{"reset", "0 12000 received \"\": connection reset by peer\n", between(2, 11), 3 * time.Second, true},
	} {
		requests, err := parseSlowRequests(tc.log, tc.start)
		if err != nil {
			t.Fatalf("%s: %v", tc.name, err)
		}
		if own, lost := requests[0].ownWait(tc.start), requests[0].lost(tc.start); own != tc.own || lost != tc.lost {
			t.Errorf("%s: got %v and lost=%t, want %v and lost=%t", tc.name, own, lost, tc.own, tc.lost)
		}
	}
}
