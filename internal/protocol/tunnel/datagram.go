// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

// maxDatagramBacklog limits a flow's unsent datagrams, and its unread ones. With frameOverhead, it holds a burst of 512 KiB in datagrams
// of 64 bytes or more.
const maxDatagramBacklog = 1 << 20

// Offer queues a datagram, or drops it if the queue is full. It takes ownership of datagram.
func (f *Flow) Offer(datagram []byte) {
	if f.trySend(datagram) {
		return
	}
	reason := DropQueueFull
	if f.ctx.Err() != nil {
		reason = DropUndeliverable
	}
	f.session.opts.Metrics.Dropped(reason, 1)
}

// trySend queues a datagram, unless the queue is full or the flow has ended.
func (f *Flow) trySend(datagram []byte) bool {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.err != nil || !f.hasRoomFor(datagram) {
		return false
	}
	f.enqueueData(datagram)
	f.chargeQueue()
	return true
}

// sendDatagram is Send for a datagram. The caller holds the Session's lock.
func (f *Flow) sendDatagram(datagram []byte) error {
	a, metrics := f.session.account, f.session.opts.Metrics
	for f.err == nil && !f.hasRoomFor(datagram) {
		if f.session.opts.Account != nil && a.waiting >= a.limits.Stalled { // the socket of each waiting flow fills its buffer
			metrics.Dropped(DropQueueFull, 1)
			return nil
		}
		a.waiting++
		f.changed.Wait()
		a.waiting--
	}
	if f.err != nil {
		metrics.Dropped(DropUndeliverable, 1)
		return f.err
	}
	f.enqueueData(datagram)
	f.chargeQueue()
	return nil
}

// hasRoomFor reports whether the flow may queue another datagram. Queues leave a quarter of the budget to received datagrams, so that
// a congested uplink does not drop DNS responses.
func (f *Flow) hasRoomFor(datagram []byte) bool {
	return f.queued < maxQueued || f.queued < maxDatagramBacklog && f.fitsInto(f.session.account.limits.Budget*3/4, datagram)
}

// fitsInto counts the usage of the flow's source twice, so that one source never holds more than half of a budget.
func (f *Flow) fitsInto(budget int, datagram []byte) bool {
	return f.session.account.total.used+f.usage.used+cost(datagram) <= budget
}

// chargeQueue updates the budget after the length of the flow's queue has changed.
func (f *Flow) chargeQueue() {
	if f.isStream() || f.closed {
		return
	}
	borrowed := max(f.queued-maxQueued, 0)
	f.charge(borrowed - f.borrowed)
	f.borrowed = borrowed
}

// bufferDatagram adds a received datagram to the inbox, or drops it.
func (f *Flow) bufferDatagram(datagram []byte) {
	f.touch(false)
	if f.charged-f.borrowed >= maxDatagramBacklog || !f.fitsInto(f.session.account.limits.Budget, datagram) {
		f.session.opts.Metrics.Dropped(DropQueueFull, 1)
		return
	}
	f.inbox = append(f.inbox, datagram)
	f.charge(cost(datagram))
}

// countUndelivered counts the datagrams that are lost when the flow is closed. A Session that still runs sends the queued ones.
func (f *Flow) countUndelivered() {
	lost := len(f.inbox)
	if f.session.closed {
		lost += len(f.outbox)
	}
	f.session.opts.Metrics.Dropped(DropUndeliverable, lost)
}
