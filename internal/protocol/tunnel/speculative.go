// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "github.com/tombolo-dev/tombolo/internal/protocol/networkpb"

// ErrYielded is the error of a speculative flow that has left its room to other flows. It is also that of a flow that the peer closed early.
const ErrYielded = AbortError(networkpb.Reason_REASON_UNSPECIFIED)

// OpenSpeculative is like Open, for a flow that no client waits for yet. Such flows exist only while less than half of their quota is in
// use, so they never displace another flow. The margin covers the peer, which does not know them and learns of their end later.
func (s *Session) OpenSpeculative(t Target) (*Flow, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.account.quotaOf(t)
	if q.isBusy() {
		return nil, ErrYielded
	}
	f, err := s.open(t)
	if err != nil {
		return nil, err
	}
	q.speculative[f] = struct{}{}
	return f, nil
}

func (q *quota) isBusy() bool { return q.local.flows+q.peer.flows >= q.limit/2 }

// yieldIfBusy aborts the speculative flows of a busy quota.
func (q *quota) yieldIfBusy() {
	if !q.isBusy() {
		return
	}
	for f := range q.speculative {
		f.abort(networkpb.Reason(ErrYielded))
	}
	clear(q.speculative)
}
