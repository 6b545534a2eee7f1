// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// The relay's own kernel answers an application's TCP keepalive probes, so they do not test the far end. A relay that sees probes
// therefore reports them with a credit of zero, which an older peer ignores, and the relay at the far end then probes its own socket.
// A connection without keepalive outlasts longer outages of either machine, as it does through kube-proxy.
const (
	probePeriod = 5 * time.Second
	// deadSweeps is how long a socket's peer may leave probes or data unacknowledged once the far application uses keepalive.
	// TCP_USER_TIMEOUT would also reset a live peer that does not read.
	deadSweeps = 20
	// slowDeadSweeps replaces deadSweeps without keepalive. The kernel's own probes end an idle connection after the same time, but the
	// kernel would retransmit data for 15 minutes.
	slowDeadSweeps = 195
	// deadAttempts is how many of them must be lost too. The kernel probes a peer that does not read up to two minutes apart, so a
	// single lost segment can outlast deadSweeps.
	deadAttempts = 3
	// tickError covers the resolution of the times in TCP_INFO.
	tickError = 100 * time.Millisecond
)

// socketWatch compares the successive states of a relayed socket.
type socketWatch struct {
	flow      *Flow
	conn      *net.TCPConn
	raw       syscall.RawConn
	checkedAt time.Time // zero before the first check
	segments  uint32
	probing   bool
	silence   silence
}

// silence tracks the probes and retransmissions that a socket's peer has not acknowledged.
type silence struct {
	sweeps int
	// answered is the number of retransmissions that the peer has responded to. The kernel keeps counting them until new data is
	// acknowledged, which a peer with a full buffer does not do.
	answered uint8
}

// observe takes the socket's state at one sweep, and reports whether the peer is dead. heard means a segment since the last sweep, and
// limit is the number of silent sweeps that a dead peer needs.
func (s *silence) observe(heard bool, probes, retransmits uint8, limit int) bool {
	if heard || retransmits < s.answered {
		s.answered = retransmits
	}
	attempts := int(probes) + int(retransmits-s.answered)
	s.sweeps++
	if heard || attempts == 0 {
		s.sweeps = 0
	}
	return s.sweeps >= limit && attempts >= deadAttempts
}

func (w *socketWatch) check() {
	var info *unix.TCPInfo
	var err error
	if w.raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) }) != nil || err != nil {
		return // the socket is closed
	}
	if info.State == unix.BPF_TCP_CLOSE && w.hasUnacknowledgedData() {
		w.flow.abortIfHalfClosed()
	}
	now := time.Now() //nolint:forbidigo // the kernel's times follow the real clock
	// A probe lies outside the window, so the kernel counts the segment without recording an acknowledgment or data.
	quiet := time.Duration(min(info.Last_ack_recv, info.Last_data_recv)) * time.Millisecond
	heard := quiet-tickError <= now.Sub(w.checkedAt)
	probed := info.Segs_in != w.segments && !heard
	if probed {
		w.flow.reportKeepAlive()
	}
	w.checkedAt = now
	w.segments = info.Segs_in
	if !w.probing && w.flow.peerUsesKeepAlive() {
		w.probing = w.conn.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: probePeriod, Interval: probePeriod}) == nil
	}
	limit := slowDeadSweeps
	if w.probing {
		limit = deadSweeps
	}
	// The peer's own probe also proves that it is alive. A kernel drops a probe without a response if a later acknowledgment overtakes it.
	if w.silence.observe(heard || probed, info.Probes, info.Retransmits, limit) {
		w.flow.Abort(networkpb.Reason_REASON_TIMEOUT)
	}
}

// hasUnacknowledgedData separates a reset that answered the far application's data from one that answered the relay's own keepalive
// probe. After the latter, a slow reader must still get the rest of the stream.
func (w *socketWatch) hasUnacknowledgedData() bool {
	bytes := 0
	_ = w.raw.Control(func(fd uintptr) { bytes, _ = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ) }) // a closed socket has none
	return bytes > 0
}

// abortIfHalfClosed passes on a reset that followed the socket's FIN, because no read remains to report it. The far application would
// otherwise lose another write.
func (f *Flow) abortIfHalfClosed() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.finSent && !f.finReceived {
		f.abort(networkpb.Reason_REASON_RESET)
	}
}

// setWatch makes the Session call watch about once per sweepPeriod, from one goroutine, until the flow ends.
func (f *Flow) setWatch(watch func()) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	f.watch = watch
}

func (f *Flow) peerUsesKeepAlive() bool {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	return f.keepAliveReceived
}

// reportKeepAlive notifies the peer, once, that the application at this end uses keepalive.
func (f *Flow) reportKeepAlive() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.err == nil && !f.keepAliveSent {
		f.keepAliveSent = true
		f.session.out.control(&networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Credit{}})
	}
}

// forwardKeepAlive passes the peer's report on to the next hop.
func (f *Flow) forwardKeepAlive(to *Flow) {
	f.setWatch(func() {
		if f.peerUsesKeepAlive() {
			to.reportKeepAlive()
		}
	})
}
