// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"runtime"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const (
	// pingAfter is how long the peer must be silent before Responsive sends a ping.
	pingAfter = 250 * time.Millisecond
	// minPongTimeout is the shortest wait for a pong. It covers one TCP retransmission and scheduling delays.
	minPongTimeout = 2 * time.Second
	// maxPongTimeout keeps a pong that an outage delayed from inflating the next wait.
	maxPongTimeout = 10 * time.Second
	// A Session counts as idle after more than busySweeps sweeps (one per second) without a new flow or data.
	busySweeps = 10
	// maxAddressBytes exceeds an IPv6 address with an interface's name and a port. The parser accepts a zone of any length.
	maxAddressBytes = 128
)

// Stream is either end of a tunnel RPC. Send takes ownership of the batch and its payloads. The caller of Recv owns the returned batch.
type Stream interface {
	Send(*networkpb.Batch) error
	Recv() (*networkpb.Batch, error)
}

// Options configure a Session. Account, Host, Accept and LAN are optional.
type Options struct {
	Limits Limits
	// Account, if set, replaces Limits with limits that the Session shares with others.
	Account *Account
	// Host names the Node whose flows the Session carries. An Account shares its stalled flows equally between such hosts.
	Host string
	// EvenIDs makes this end use even flow IDs. If both ends open flows, exactly one must set it, so that their IDs do not collide.
	EvenIDs bool
	// LAN tunes the Session for a local network: it sends larger batches, and gives busy flows large buffers sooner. That would add latency
	// on a slow path, or on a connection that also carries the node's RPCs.
	LAN bool
	// Accept handles a flow that the peer opened, in a new goroutine. The flow is closed when Accept returns.
	Accept  func(*Flow)
	Metrics *Metrics
	Clock   clock.WithTickerAndDelayedExecution
}

// Session is one end of a tunnel.
type Session struct {
	stream  Stream
	opts    Options
	running sync.WaitGroup
	account *Account
	wake    chan struct{} // wakes the writer goroutine when frames are queued
	// lifetime is canceled when the Session closes.
	lifetime    context.Context
	endLifetime context.CancelFunc

	mu     *sync.Mutex // the Account's mutex, shared by all of its Sessions
	closed bool
	// detached is set while a resumable tunnel has no connection to its peer.
	detached bool
	nextID   uint64
	flows    map[uint64]*Flow
	packets  packetState
	out      scheduler
	sent     *replay // the retransmission buffer; nil unless the Session belongs to a Resumable
	// carriesTCP is set once the Session has had a TCP flow other than DNS. While it is unset, data that arrives for a closed flow is
	// assumed to be UDP, and is counted in the metric of dropped datagrams.
	carriesTCP bool
	// idleSweeps counts the sweeps (one per second) since any flow last opened, sent or received data.
	idleSweeps int

	lastSeen, pingSent time.Time
	awaitingPong       bool
	roundTrip          time.Duration
}

// NewSession returns a Session on stream. Flows make progress only while Run runs.
func NewSession(stream Stream, o Options) *Session {
	account := o.Account
	if account == nil {
		account = NewAccount(o.Limits)
	}
	s := &Session{
		stream: stream, opts: o, account: account, mu: &account.mu, nextID: 1, flows: map[uint64]*Flow{},
		wake: make(chan struct{}, 1),
	}
	s.lifetime, s.endLifetime = context.WithCancel(context.Background())
	s.out.signal = func() { wakeup.Send(s.wake) }
	s.out.byAddress, s.out.queues = map[netip.Addr]*pod{}, map[uint64]*packetQueue{}
	s.out.leftovers.bySource = map[netip.Addr]int{}
	if o.EvenIDs {
		s.nextID = 2
	}
	return s
}

// Run serves the tunnel until ctx is canceled or the stream fails, then aborts all flows. The caller must end the RPC and call Wait.
func (s *Session) Run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s.Responsive() // sends the first ping, which measures the RTT
	s.running.Go(func() { stop(s.read()) })
	s.running.Go(func() { s.write(ctx) })
	return s.sweepUntilDone(ctx)
}

// sweepUntilDone runs the Session's housekeeping once per sweepPeriod until ctx is canceled, and then aborts all flows.
func (s *Session) sweepUntilDone(ctx context.Context) error {
	ticker := s.opts.Clock.NewTicker(sweepPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C():
			for _, watch := range s.sweep() {
				watch()
			}
		case <-ctx.Done():
			s.mu.Lock()
			defer s.mu.Unlock()
			s.closed = true
			s.endLifetime()
			s.out.releasePackets()
			for _, f := range s.flows {
				f.fail(networkpb.Reason_REASON_LINK_DOWN)
			}
			return context.Cause(ctx)
		}
	}
}

// Wait waits for the Session's goroutines, including the calls of Options.Accept.
func (s *Session) Wait() { s.running.Wait() }

// Open starts a flow without waiting for the peer. The caller must close the flow. The error is an AbortError.
func (s *Session) Open(t Target) (*Flow, error) {
	if t.Packets != nil {
		return s.openWithOffer(t)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open(t)
}

// open is Open for a caller that holds the mutex.
func (s *Session) open(t Target) (*Flow, error) {
	// While the peer is unreachable, flows that time out leave their control frames queued. Rejecting new flows keeps that queue below
	// maxUrgent, beyond which the Session fails.
	if s.closed || s.detached || len(s.out.urgent) > maxUrgent/2 {
		return nil, AbortError(networkpb.Reason_REASON_LINK_DOWN)
	}
	// Flows that wait for one unresponsive peer must not exhaust the flow limit that this Session shares with others.
	if s.opts.Account != nil && len(s.flows) >= s.account.limits.Flows/unresponsiveShare && !s.responsive() {
		return nil, AbortError(networkpb.Reason_REASON_LINK_DOWN)
	}
	for s.flows[s.nextID] != nil { // skip flow IDs that the peer has already used
		s.nextID += 2
	}
	f := s.add(s.nextID, t, true)
	if f == nil && !s.responsive() {
		// Flows that wait for an unresponsive peer have filled the quota, so the error reports the outage and not the limit.
		return nil, AbortError(networkpb.Reason_REASON_LINK_DOWN)
	} else if f == nil {
		s.opts.Metrics.aborted(networkpb.Reason_REASON_FLOW_LIMIT, true)
		// Only the host, which has the odd IDs, reports rejected flows to its peer: the node exports the host's metrics, but not the
		// reverse.
		if !s.opts.EvenIDs {
			s.opts.Metrics.reportOverLimit()
		}
		return nil, AbortError(networkpb.Reason_REASON_FLOW_LIMIT)
	}
	s.nextID += 2
	open := &networkpb.Open{Protocol: t.Protocol, Source: t.Source.String(), Destination: t.Destination.String(), Offer: t.Packets.encode()}
	s.out.orderedControl(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Open{Open: open}})
	f.resize(openingWindow)
	return f, nil
}

// Responsive reports whether the peer answers. It pings a silent peer and returns false once the pong is overdue, which detects
// a cut link many seconds before the link's keepalive does.
func (s *Session) Responsive() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.responsive()
}

// ResponsiveWhileIdle is like Responsive, but sends no ping as long as other traffic on the link, such as the node's periodic RPCs, shows
// that the peer is alive. linkSeen is when the link last received any data, or the zero time if that is unknown.
func (s *Session) ResponsiveWhileIdle(linkSeen time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.checkPeer(latest(s.lastSeen, linkSeen).Add(idleSilence))
}

// Idle reports whether no flow has opened or transferred data for about ten seconds. Opening a flow counts as activity even if the peer
// does not respond.
func (s *Session) Idle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.idleSweeps > busySweeps
}

// LastSeen returns when the last frame arrived. A peer that still delivers the data of a flow that this end has closed sends one about
// every second.
func (s *Session) LastSeen() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastSeen
}

func (s *Session) responsive() bool { return s.checkPeer(s.lastSeen.Add(pingAfter)) }

// checkPeer reports whether the peer answers, and pings it if pingAt has passed.
func (s *Session) checkPeer(pingAt time.Time) bool {
	now := s.opts.Clock.Now()
	switch {
	case s.closed || s.detached:
		return false
	case s.awaitingPong:
		return min(now.Sub(s.pingSent), now.Sub(s.lastSeen)) < min(max(minPongTimeout, 4*s.roundTrip), maxPongTimeout)
	case now.After(pingAt):
		s.awaitingPong, s.pingSent = true, now
		s.out.control(&networkpb.Frame{Kind: &networkpb.Frame_Ping{Ping: true}})
	}
	return true
}

// add registers a flow, or returns nil if it would exceed a limit. local is true if this end opens the flow, and false if the peer does.
func (s *Session) add(id uint64, t Target, local bool) *Flow {
	f := &Flow{Target: t, session: s, id: id, local: local, credit: initialWindow, window: initialWindow}
	if s.out.leftovers.blocks(t.Source.Addr(), s.account.limits.Budget) || !s.account.admit(f) {
		return nil
	}
	f.offer, f.Packets = t.Packets, nil
	f.pod = s.out.join(t.Source.Addr())
	f.changed.L = s.mu
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.lifetime, f.endLifetime = context.WithCancel(context.Background())
	s.carriesTCP = s.carriesTCP || f.isStream() && !t.IsDNS()
	s.idleSweeps = 0
	s.flows[id] = f
	s.opts.Metrics.opened(t.Protocol)
	return f
}

// remove unregisters a flow and releases its quota and buffer memory.
func (s *Session) remove(f *Flow) {
	s.account.release(f)
	delete(s.flows, f.id)
	s.out.leave(f.pod)
	s.opts.Metrics.closed(f.Protocol)
}

// read dispatches incoming frames until the stream fails. It never blocks on a flow whose reader is slow.
func (s *Session) read() error {
	for {
		batch, err := s.stream.Recv()
		if err != nil {
			return err
		}
		if err := s.dispatch(batch); err != nil {
			return violation(err)
		}
	}
}

func violation(err error) error {
	return fmt.Errorf("the peer violated the tunnel protocol: %w: %w", err, errdefs.ErrInvalidArgument)
}

func (s *Session) dispatch(batch *networkpb.Batch) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	return s.handleFrames(batch.GetFrames(), s.opts.Clock.Now())
}

// handleFrames applies frames from the peer. An error is a protocol violation. It releases the mutex while it delivers packets.
func (s *Session) handleFrames(frames []*networkpb.Frame, now time.Time) error {
	s.lastSeen = now
	for _, frame := range frames {
		if len(s.out.urgent) > maxUrgent {
			return errors.New("replies are not being read")
		}
		var err error
		switch kind := frame.GetKind().(type) {
		case *networkpb.Frame_Ping:
			s.out.control(&networkpb.Frame{Kind: &networkpb.Frame_Pong{Pong: true}})
		case *networkpb.Frame_Pong:
			s.awaitingPong, s.roundTrip = false, s.lastSeen.Sub(s.pingSent)
		case *networkpb.Frame_Report:
			s.opts.Metrics.addReport(kind.Report)
		case *networkpb.Frame_Packet:
			s.bufferPacket(kind.Packet)
		case *networkpb.Frame_Open:
			err = s.accept(frame.GetFlow(), kind.Open)
		default:
			if f := s.flows[frame.GetFlow()]; f != nil && f.err == nil {
				err = f.handle(frame)
			} else if len(frame.GetData()) > 0 && !s.carriesTCP {
				s.opts.Metrics.Dropped(DropUndeliverable, 1)
			}
		}
		if err != nil {
			return err
		}
	}
	s.deliverPackets()
	return nil
}

// accept starts the handler of a flow that the peer opened, or rejects the flow.
func (s *Session) accept(id uint64, open *networkpb.Open) error {
	if max(len(open.GetSource()), len(open.GetDestination())) > maxAddressBytes {
		return fmt.Errorf("flow %d has an address of more than %d bytes", id, maxAddressBytes)
	}
	source, sourceErr := netip.ParseAddrPort(open.GetSource())
	destination, destinationErr := netip.ParseAddrPort(open.GetDestination())
	if sourceErr != nil || destinationErr != nil || s.flows[id] != nil {
		return fmt.Errorf("flow %d has an invalid address or is already open", id)
	}
	offer, err := decodeOffer(open.GetOffer())
	if err != nil {
		return fmt.Errorf("flow %d: %w", id, err)
	}
	if _, known := protocolLabels[open.GetProtocol()]; !known || s.opts.Accept == nil {
		s.out.control(abortFrame(id, networkpb.Reason_REASON_UNKNOWN_DESTINATION))
		return nil
	}
	f := s.add(id, Target{Protocol: open.GetProtocol(), Source: source, Destination: destination, Packets: offer}, false)
	if f == nil {
		s.opts.Metrics.aborted(networkpb.Reason_REASON_FLOW_LIMIT, true)
		s.out.control(abortFrame(id, networkpb.Reason_REASON_FLOW_LIMIT))
		return nil
	}
	s.running.Go(func() {
		defer f.Close()
		s.opts.Accept(f)
	})
	return nil
}

// write sends batches until ctx is canceled or the stream fails.
func (s *Session) write(ctx context.Context) {
	bulkBytes := batchBytes
	if s.opts.LAN {
		bulkBytes = burstBytes
	}
	for {
		s.mu.Lock()
		frames := s.out.next(true, bulkBytes)
		s.mu.Unlock()
		if len(frames) > 0 {
			if s.stream.Send(&networkpb.Batch{Frames: frames}) != nil {
				return // the reader goroutine's Recv fails too, and reports the RPC's status
			}
			continue
		}
		select {
		case <-s.wake:
			runtime.Gosched() // yield, so that other runnable flows can add their frames to the same batch
		case <-ctx.Done():
			return
		}
	}
}
