// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

// maxDatagramBacklog limits, in bytes, a UDP flow's send queue and its receive queue. Allowing for the overhead per frame, each holds a
// burst of 512 KiB in datagrams of 64 bytes or more.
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

// sendDatagram queues a datagram, and blocks while the queue is full. If too many flows of a shared Account are blocked, it drops the
// datagram instead. The caller must hold the Session's mutex.
func (f *Flow) sendDatagram(datagram []byte) error {
	a, metrics := f.session.account, f.session.opts.Metrics
	for f.err == nil && !f.hasRoomFor(datagram) {
		// The number of blocked UDP flows is limited, because each stops reading its socket, whose kernel buffer then fills up.
		if f.session.opts.Account != nil && a.waiting >= a.limits.Blocked {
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

// hasRoomFor reports whether the flow may queue another datagram. Send queues leave a quarter of the memory budget to received datagrams,
// so that a congested uplink does not drop DNS responses.
func (f *Flow) hasRoomFor(datagram []byte) bool {
	return f.queued < maxQueued || f.queued < maxDatagramBacklog && f.fitsInto(f.session.account.limits.Budget*3/4, datagram)
}

// fitsInto reports whether a datagram fits into a memory budget. It counts the usage of the flow's source address twice, so that one source
// never holds more than half of the budget.
func (f *Flow) fitsInto(budget int, datagram []byte) bool {
	return f.session.account.total.used+f.usage.used+cost(datagram) <= budget
}

// chargeQueue charges the part of a UDP flow's send queue beyond maxQueued to the memory budget. It must be called after the queue's size
// has changed.
func (f *Flow) chargeQueue() {
	if f.isStream() || f.closed {
		return
	}
	borrowed := max(f.queued-maxQueued, 0)
	f.charge(borrowed - f.borrowed)
	f.borrowed = borrowed
}

// bufferDatagram appends a datagram to the flow's receive queue, or drops it if that queue or the memory budget is full.
func (f *Flow) bufferDatagram(datagram []byte) {
	f.touch(false)
	if f.charged-f.borrowed >= maxDatagramBacklog || !f.fitsInto(f.session.account.limits.Budget, datagram) {
		f.session.opts.Metrics.Dropped(DropQueueFull, 1)
		return
	}
	f.inbox = append(f.inbox, datagram)
	f.charge(cost(datagram))
}

// countUndelivered adds a closing flow's unread datagrams to the drop metric. Unsent ones count only if the Session has closed, because a
// running Session still sends them.
func (f *Flow) countUndelivered() {
	lost := len(f.inbox)
	if f.session.closed {
		lost += len(f.outbox)
	}
	f.session.opts.Metrics.Dropped(DropUndeliverable, lost)
}
