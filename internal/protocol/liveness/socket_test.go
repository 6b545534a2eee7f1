// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"context"
	"io"
	"net"
	"net/netip"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/tombolo-dev/tombolo/test/packetloss"
)

// outage ends shortly after a retransmission. Without pacing, the next one follows about twelve seconds later.
const outage = 15 * time.Second

// loopback is a TCP connection whose dialing end is watched, and has received a byte.
type loopback struct {
	near *Conn
	far  net.Conn
	// closed is closed when a read from near fails.
	closed chan struct{}
}

func newLoopback(t *testing.T, timeout time.Duration, withoutRTOMax bool) *loopback {
	t.Helper()
	var config net.ListenConfig
	config.SetMultipathTCP(false)
	listener, err := config.Listen(t.Context(), "tcp4", "127.0.0.1:0")
	must(t, err)
	dial := func(ctx context.Context) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", listener.Addr().String())
	}
	dialed, err := dial(t.Context())
	must(t, err)
	l := &loopback{closed: make(chan struct{})}
	l.far, err = listener.Accept()
	must(t, err)
	l.near = Watch(&exposedConn{TCPConn: dialed.(*net.TCPConn), withoutRTOMax: withoutRTOMax, probe: func(ctx context.Context) error {
		conn, err := dial(ctx)
		if err != nil {
			return err
		}
		return conn.Close()
	}}, Options{Timeout: timeout})
	t.Cleanup(func() {
		_, _, _ = l.near.Close(), l.far.Close(), listener.Close()
		<-l.closed
	})
	go func() {
		defer close(l.closed)
		_, _ = io.Copy(io.Discard, l.near)
	}()
	send(t, l.far)
	return l
}

func send(t *testing.T, conn net.Conn) {
	t.Helper()
	_, err := conn.Write([]byte{0})
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// requireClosed fails the test unless the watched end is closed between early and late after begin.
func (l *loopback) requireClosed(t *testing.T, begin time.Time, early, late time.Duration) {
	t.Helper()
	select {
	case <-l.closed:
		if took := time.Since(begin); took < early {
			t.Errorf("the connection was closed after %s, want at least %s", took, early)
		}
	case <-time.After(time.Until(begin.Add(late))):
		t.Errorf("the connection is still open after %s", late)
	}
}

func testResumption(t *testing.T, withoutRTOMax bool) {
	l := newLoopback(t, DefaultTimeout, withoutRTOMax)
	end := packetloss.Begin(t, l.far.LocalAddr())
	send(t, l.near)
	time.Sleep(outage)
	end()
	ended := time.Now()
	l.receive(t, fallbackLimit+3*time.Second)
	t.Logf("the data arrived %s after the outage", time.Since(ended))
}

// await waits until the watched end's socket meets a condition.
func (l *loopback) await(t *testing.T, condition func(*socket) bool) {
	t.Helper()
	must(t, wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, DefaultTimeout, true, func(context.Context) (bool, error) {
		l.near.mu.Lock()
		defer l.near.mu.Unlock()
		return condition(l.near.socket), nil
	}))
}

// receive fails the test unless a byte reaches the far end within the limit.
func (l *loopback) receive(t *testing.T, limit time.Duration) {
	t.Helper()
	must(t, l.far.SetReadDeadline(time.Now().Add(limit)))
	_, err := l.far.Read(make([]byte, 1))
	must(t, err)
}

// inflateRTT delays one acknowledgment by an outage, which the kernel then measures as a round trip.
func (l *loopback) inflateRTT(t *testing.T, delay time.Duration) {
	t.Helper()
	recovered := func(s *socket) bool { return s.stalled == 0 && s.conn.info().Unacked == 0 }
	endNear := packetloss.Begin(t, l.near.LocalAddr())
	send(t, l.near)
	l.receive(t, DefaultTimeout)
	endFar := packetloss.Begin(t, l.far.LocalAddr())
	time.Sleep(delay)
	endNear()
	send(t, l.far) // carries the acknowledgment, and echoes a timestamp from before the outage
	l.await(t, recovered)
	endFar()
	// The next acknowledgment makes the kernel compute its retransmission timeout again.
	send(t, l.near)
	l.receive(t, DefaultTimeout)
	l.await(t, recovered)
}

func testResumptionAfterSecondOutage(t *testing.T) {
	l := newLoopback(t, DefaultTimeout, false)
	if l.near.socket.rtoMax == 0 {
		t.Skip("needs TCP_RTO_MAX_MS")
	}
	l.inflateRTT(t, 10*time.Second)
	end := packetloss.Begin(t, l.far.LocalAddr())
	send(t, l.near)
	// Without a limit at the first retransmission, the second one follows more than 20 s later.
	l.await(t, func(s *socket) bool { return s.conn.info().Retransmits > 0 })
	end()
	l.receive(t, 2*fallbackLimit)
}

func (l *loopback) isStalled() bool {
	l.near.mu.Lock()
	defer l.near.mu.Unlock()
	return l.near.socket.stalled > 0
}

// TestPacketLoss runs in real time, because it tests the kernel's timers. Its cases only wait, so -parallel does not limit them.
func TestPacketLoss(t *testing.T) {
	var cases sync.WaitGroup
	defer cases.Wait()
	for name, test := range map[string]func(*testing.T){
		"traffic resumes":                        func(t *testing.T) { testResumption(t, false) },
		"traffic resumes without TCP_RTO_MAX_MS": func(t *testing.T) { testResumption(t, true) },
		"traffic resumes after a second outage":  testResumptionAfterSecondOutage,
		"timeout discards unsent data": func(t *testing.T) {
			l := newLoopback(t, MinTimeout, false)
			begin, end := time.Now(), packetloss.Begin(t, l.far.LocalAddr())
			send(t, l.near)
			l.requireClosed(t, begin, MinTimeout, MinTimeout+5*time.Second)
			end()
			must(t, l.far.SetReadDeadline(time.Now().Add(2*retransmitLimit)))
			if n, _ := l.far.Read(make([]byte, 1)); n > 0 {
				t.Error("data arrived after the connection was closed")
			}
		},
		"data reaches a slow reader after Close": func(t *testing.T) {
			l := newLoopback(t, DefaultTimeout, false)
			must(t, l.near.SetWriteDeadline(time.Now().Add(2*period)))
			written, _ := l.near.Write(make([]byte, 32<<20)) // more than the buffers hold
			// A receiver may drop the last segments that fill its buffer. The sender is then stalled until the receiver reads.
			for l.isStalled() {
				read, err := io.CopyN(io.Discard, l.far, 256<<10)
				must(t, err)
				written -= int(read)
				time.Sleep(2 * period)
			}
			must(t, l.near.Close())
			time.Sleep(4 * retransmitLimit)
			if read, err := io.Copy(io.Discard, l.far); err != nil || read != int64(written) {
				t.Errorf("read %d of %d bytes: %v", read, written, err)
			}
		},
		"timeout restarts once for the peer's backoff": func(t *testing.T) {
			l := newLoopback(t, MinTimeout, false)
			begin, end := time.Now(), packetloss.Begin(t, l.far.LocalAddr())
			send(t, l.near)
			time.Sleep(4 * time.Second)
			end()
			l.requireClosed(t, begin, 4*time.Second+MinTimeout, 4*time.Second+MinTimeout+2*fallbackLimit)
		},
		"a stalled connection from an old address is closed at once": func(t *testing.T) {
			l := newLoopback(t, DefaultTimeout, false)
			l.near.mu.Lock()
			l.near.socket.source = netip.MustParseAddr("127.0.0.2")
			l.near.mu.Unlock()
			time.Sleep(3 * period) // a connection that still works is kept
			begin := time.Now()
			packetloss.Begin(t, l.far.LocalAddr())
			send(t, l.near)
			l.requireClosed(t, begin, period, SilentAfter/2)
		},
		"a dead connection to a reachable peer is closed early": func(t *testing.T) {
			begin := time.Now() // the checks count from Watch
			l := newLoopback(t, DefaultTimeout, false)
			packetloss.Begin(t, l.near.LocalAddr())
			send(t, l.near)
			l.requireClosed(t, begin, probeAfter+confirmDelay, SilentAfter+5*time.Second)
		},
	} {
		cases.Go(func() { t.Run(name, test) })
	}
}

func TestRTOLimit(t *testing.T) {
	const second = 1e6 // tcpi_rtt is in microseconds
	const window = 1 << 16
	for name, test := range map[string]struct {
		info unix.TCPInfo
		want time.Duration
	}{
		"healthy":                        {unix.TCPInfo{Snd_wnd: window, Rtt: second / 20}, retransmitLimit},
		"slow path":                      {unix.TCPInfo{Snd_wnd: window, Rtt: 2 * second}, 4 * time.Second},
		"RTT inflated by an outage":      {unix.TCPInfo{Snd_wnd: window, Rtt: 10 * second, Unacked: 1, Retransmits: 1}, fallbackLimit},
		"peer shrank its window to zero": {unix.TCPInfo{Unacked: 1}, kernelRTOMax},
		"window probes":                  {unix.TCPInfo{Probes: 1}, kernelRTOMax},
		"data sent after window probes":  {unix.TCPInfo{Snd_wnd: window, Probes: 3, Unacked: 1}, retransmitLimit},
	} {
		if got := rtoLimit(&test.info); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}
