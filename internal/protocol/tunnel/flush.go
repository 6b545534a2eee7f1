// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "github.com/tombolo-dev/tombolo/internal/protocol/networkpb"

// The limits of a flush, in sweeps (one per second) without progress. Keep docs/network.md in sync with them.
const (
	// flushSweeps is about how long Linux keeps a closed socket whose peer does not read.
	flushSweeps = 300
	// flushWritingSweeps counts only the sweeps in which the receiver wrote. Its data is discarded, so it must get the error sooner.
	flushWritingSweeps = 30
)

// flush is the state of a TCP flow whose one application is lost, while the other has not yet received all that it sent. The receiver's own
// data is discarded meanwhile, because an application that is blocked in a write might never read.
//
// A flow that is not aborted flushes toward its peer. One that the peer has aborted flushes what it has received.
type flush struct {
	// abort, if set, is sent after the FIN.
	abort *networkpb.Reason
	// wrote is set if the receiver's data was discarded since the last sweep.
	wrote         bool
	writingSweeps int
}

// SourceGone ends a flow that the peer opened for a pod that no longer exists. The caller must repeat it while that holds, because it has
// no effect until the pod has been silent for 2 to 3 s. A TCP flow still delivers all that the pod has sent.
func (f *Flow) SourceGone() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	switch {
	case !f.isStream() && f.isIdle():
		f.abort(networkpb.Reason_REASON_UNKNOWN_SOURCE)
	case f.isStream() && f.err == nil && f.urgent == 0: // the repetitions must not pile up during an outage
		f.session.out.orderedControl(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_SourceGone{SourceGone: true}})
	}
}

// takeSourceGone reports whether the peer has called SourceGone since the last call.
func (f *Flow) takeSourceGone() bool {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	gone := f.sourceGone
	f.sourceGone = false
	return gone
}

// handleAbort applies the peer's abort. A flow that exceeded the memory limit must free its buffers, so it does not flush.
func (f *Flow) handleAbort(reason networkpb.Reason) {
	receiverGone := f.local && reason == networkpb.Reason_REASON_UNKNOWN_SOURCE // a node of release 0.11 has no SourceGone
	if !f.isStream() || f.discardsInput() || receiverGone || reason == networkpb.Reason_REASON_MEMORY_LIMIT {
		f.fail(reason)
		return
	}
	f.setError(reason)
	f.startFlush()
}

// startFlush gives the receiver the full time, however long the flow was idle before.
func (f *Flow) startFlush() { f.flush, f.idleSweeps = &flush{}, 0 }

// discardInput starts a flush toward the peer. The caller still sends the rest of its data, and then calls CloseWrite or Abort.
func (f *Flow) discardInput() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	f.loseReceiver()
}

// abortAfterFlush is like discardInput, and also aborts the flow once it is half-closed.
func (f *Flow) abortAfterFlush(reason networkpb.Reason) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	f.loseReceiver()
	if f.discardsInput() {
		f.flush.abort = &reason
		f.abortIfFlushed()
	}
}

// loseReceiver is discardInput for a caller that holds the mutex.
func (f *Flow) loseReceiver() {
	switch {
	case f.err != nil:
		f.fail(ReasonOf(f.err)) // both applications are lost
	case f.flush == nil:
		f.startFlush()
		f.dropInput()
	}
}

func (f *Flow) discardsInput() bool { return f.flush != nil && f.err == nil }

// outlastsPeer reports whether the peer may have closed a live TCP flow, whose data this end is still delivering.
func (f *Flow) outlastsPeer() bool { return f.err != nil || f.finSent && f.finReceived }

// dropInput discards the received data, and returns its credit.
func (f *Flow) dropInput() {
	f.unreturned += f.buffered
	f.buffered, f.inbox = 0, nil
	if f.unreturned >= f.window/4 {
		f.resize(f.window)
	}
}

func (f *Flow) abortIfFlushed() {
	if f.finSent && f.flush != nil && f.flush.abort != nil {
		f.abort(*f.flush.abort)
	}
}

// recordDiscardedWrite notes that the local application has written to a flow that the peer has aborted.
func (f *Flow) recordDiscardedWrite() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.flush != nil {
		f.flush.wrote = true
	}
}

// limitFlush runs at the start of each sweep, and ends a flush whose receiver does not read.
func (f *Flow) limitFlush() {
	switch {
	case f.flush == nil:
		return
	case f.idleSweeps == 0:
		f.flush.writingSweeps = 0
	case f.flush.wrote:
		f.flush.writingSweeps++
	}
	f.flush.wrote = false
	if f.idleSweeps >= flushSweeps || f.flush.writingSweeps >= flushWritingSweeps {
		f.abort(networkpb.Reason_REASON_TIMEOUT)
	}
}
