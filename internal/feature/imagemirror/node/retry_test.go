// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/utils/clock"
	testingclock "k8s.io/utils/clock/testing"
)

// skippingClock advances to each new timer.
type skippingClock struct{ *testingclock.FakeClock }

func (c skippingClock) NewTimer(d time.Duration) clock.Timer {
	defer c.Step(max(d, 0))
	return c.FakeClock.NewTimer(d)
}

// skipDelays makes retries immediate, and returns a function that reports the sum of their delays.
func (r *rig) skipDelays() func() time.Duration {
	start := time.Now()
	skipping := skippingClock{testingclock.NewFakeClock(start)}
	r.puller.sources.clock = skipping
	return func() time.Duration { return skipping.Since(start) }
}

func respond(status int, retryAfter string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", "Mon, 01 Jan 2001 00:00:00 GMT")
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(status)
		fmt.Fprint(w, `{"errors": [{"code": "BUSY", "message": "slow down"}]}`)
	}
}

func resetConnection(w http.ResponseWriter, _ *http.Request) {
	conn, _, _ := http.NewResponseController(w).Hijack()
	socket := conn.(*tls.Conn).NetConn().(*net.TCPConn)
	_ = socket.SetLinger(0)
	socket.Close()
}

var faultPlaces = []string{"/token", "/manifests/", "/blobs/", "/storage"}

// faultyRegistry needs a token and redirects its blobs. Each request to place decrements left, and fails unless that is used up.
func faultyRegistry(place string, left *atomic.Int32, fault http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close") // net/http itself repeats a request that fails on a reused connection
		switch path := r.URL.Path; {
		case strings.Contains(path, place) && left.Add(-1) >= 0:
			fault(w, r)
		case path == "/token":
			fmt.Fprint(w, `{"token": "t"}`)
		case path != "/storage" && r.Header.Get("Authorization") == "":
			w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Bearer realm="https://%s/token"`, r.Host))
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(path, "/blobs/"):
			http.Redirect(w, r, "https://cdn"+r.Host+"/storage", http.StatusFound)
		default:
			serveOK(w, r)
		}
	}
}

// getBlob repeats a throttled request as often as containerd does after the mirror's challenge.
func (c *criCall) getBlob() string {
	result := "429"
	for i := 0; i < 4 && result == "429"; i++ {
		result = c.get(c.rig.registry+"/app", blob)
	}
	return result
}

func TestPullRepeatsTransientFailures(t *testing.T) {
	for name, c := range map[string]struct {
		fault  http.HandlerFunc
		times  int32
		waited time.Duration
	}{
		"408":               {respond(408, ""), 5, 31 * firstDelay},
		"invalid delay":     {respond(500, "soon"), 1, firstDelay},
		"seconds":           {respond(429, "3"), 2, 6 * time.Second},
		"date":              {respond(503, "Mon, 01 Jan 2001 00:00:07 GMT"), 1, 7 * time.Second},
		"a minute":          {respond(503, "60"), 1, time.Minute},
		"a day":             {respond(429, "86400"), 1, firstDelay},
		"reset connection":  {resetConnection, 2, 3 * firstDelay},
		"closed connection": {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, 1, firstDelay},
	} {
		for _, place := range faultPlaces {
			t.Run(name+place, func(t *testing.T) {
				var left atomic.Int32
				left.Store(c.times)
				r := newRig(t, faultyRegistry(place, &left, c.fault))
				waited := r.skipDelays()
				r.requireEqual("the blob", r.pull(r.registry+"/app", "").next().getBlob(), "ok")
				r.requireEqual("the delay", waited().String(), c.waited.String())
			})
		}
	}
}

func TestPullReportsLastingFailureAfterBoundedAttempts(t *testing.T) {
	for delay, attempts := range map[string]int32{"86400": maxAttempts, "30": 3} {
		for _, place := range faultPlaces {
			t.Run(delay+place, func(t *testing.T) {
				var left atomic.Int32
				left.Store(attempts)
				r := newRig(t, faultyRegistry(place, &left, respond(429, delay)))
				r.skipDelays()
				pull := r.pull(r.registry+"/app", "")
				call := pull.next()
				if call.auth != nil {
					r.requireEqual("the blob", call.getBlob(), "429")
					call.result <- errNoRoute
					call = pull.next()
				}
				call.result <- errNoRoute
				r.requireError(pull.wait(), "responded 429 Too Many Requests: BUSY: slow down")
				r.requireEqual("the attempts left", fmt.Sprint(left.Load()), "0")
			})
		}
	}
}
