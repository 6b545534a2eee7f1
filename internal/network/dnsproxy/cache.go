// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dnsproxy

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/miekg/dns"
	"k8s.io/utils/lru"
)

const (
	cacheEntries   = 4096
	maxCachedBytes = 4096
	maxTTL         = 300 // seconds
	// maxStale is how long an expired answer remains usable during an outage (RFC 8767).
	maxStale = 24 * time.Hour
)

// key holds everything of a query that is forwarded.
type key struct {
	name                  string
	qtype, qclass         uint16
	dnssec, checkDisabled bool
}

func keyOf(query *dns.Msg) key {
	q, edns := query.Question[0], query.IsEdns0()
	return key{name: Canonical(q.Name), qtype: q.Qtype, qclass: q.Qclass, dnssec: edns != nil && edns.Do(), checkDisabled: query.CheckingDisabled}
}

func (k key) query() *dns.Msg {
	query := new(dns.Msg).SetQuestion(k.name, k.qtype).SetEdns0(udpSize, k.dnssec)
	query.Question[0].Qclass, query.CheckingDisabled = k.qclass, k.checkDisabled
	return query
}

type entry struct {
	answer *dns.Msg
	stored time.Time
	ttl    uint32
}

type cache struct{ entries *lru.Cache }

func newCache() *cache { return &cache{lru.New(cacheEntries)} }

// put stores a copy of answer for the lowest TTL of its records. A negative answer has the TTL of its SOA record (RFC 2308).
func (c *cache) put(k key, answer *dns.Msg, now time.Time) {
	records := slices.Concat(answer.Answer, answer.Ns, answer.Extra)
	if len(records) == 0 || answer.Len() > maxCachedBytes {
		c.entries.Remove(k)
		return
	}
	ttl := uint32(maxTTL)
	for _, record := range records {
		if ttl = min(ttl, record.Header().Ttl); record.Header().Rrtype == dns.TypeSOA {
			if soa, ok := record.(*dns.SOA); ok {
				ttl = min(ttl, soa.Minttl)
			}
		}
	}
	c.entries.Add(k, &entry{answer.Copy(), now, ttl})
}

// get returns a copy of the stored answer, or nil, and whether it is within its TTL.
func (c *cache) get(k key, now time.Time) (answer *dns.Msg, fresh bool) {
	value, _ := c.entries.Get(k)
	e, ok := value.(*entry)
	if !ok || now.Sub(e.stored) > maxStale {
		return nil, false
	}
	age, ttl := uint32(now.Sub(e.stored).Seconds()), uint32(offlineTTL)
	if fresh = age < e.ttl; fresh {
		ttl = e.ttl - age
	}
	answer = e.answer.Copy()
	for _, record := range slices.Concat(answer.Answer, answer.Ns, answer.Extra) {
		record.Header().Ttl = ttl
	}
	// Clients of a headless Service use the first address, so the order varies as it does in CoreDNS. A CNAME chain keeps its order.
	if records := answer.Answer; !slices.ContainsFunc(records, func(r dns.RR) bool { return r.Header().Rrtype != k.qtype }) {
		rand.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] }) //nolint:gosec // load balancing
	}
	return answer, fresh
}

// withoutOPT removes the OPT record, which describes one hop and not the answer.
func withoutOPT(answer *dns.Msg) *dns.Msg {
	answer.Extra = slices.DeleteFunc(answer.Extra, func(r dns.RR) bool { return r.Header().Rrtype == dns.TypeOPT })
	return answer
}
