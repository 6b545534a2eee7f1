// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

const (
	uplink = "eth0"
	// ethernetHeader is what the interface counts per packet in addition to the IP packet.
	ethernetHeader = 14
)

// traffic is what crossed an uplink in both directions, with IP and TCP headers.
type traffic struct {
	bytes, packets int64
	took           time.Duration
}

func (t traffic) perDay() float64 { return float64(t.bytes) * float64(day) / float64(t.took) }

// beyond returns the bytes by which t exceeds the rate of idle.
func (t traffic) beyond(idle traffic) float64 {
	return float64(t.bytes) - float64(idle.bytes)*float64(t.took)/float64(idle.took)
}

func (t traffic) String() string {
	return fmt.Sprintf("%.1f MB a day (%d bytes in %d packets in %s)", t.perDay()/1e6, t.bytes, t.packets, t.took.Round(time.Second))
}

// count returns the traffic of each site while during runs.
func count(ctx context.Context, during func() error, sites ...*site) ([]traffic, error) {
	before, begin := make([]traffic, len(sites)), time.Now()
	for i, s := range sites {
		var err error
		if before[i], err = s.counters(ctx); err != nil {
			return nil, err
		}
	}
	if err := during(); err != nil {
		return nil, err
	}
	counted, took := make([]traffic, len(sites)), time.Since(begin)
	for i, s := range sites {
		after, err := s.counters(ctx)
		if err != nil {
			return nil, err
		}
		counted[i] = traffic{bytes: after.bytes - before[i].bytes, packets: after.packets - before[i].packets, took: took}
	}
	return counted, nil
}

// counters returns the traffic since the uplink was created.
func (s *site) counters(ctx context.Context) (traffic, error) {
	table, err := s.host.Exec(ctx, "cat", "/proc/net/dev")
	if err != nil {
		return traffic{}, err
	}
	_, row, _ := strings.Cut(table, " "+uplink+":")
	var in, out traffic
	var other int64
	if _, err := fmt.Sscan(row, &in.bytes, &in.packets, &other, &other, &other, &other, &other, &other, &out.bytes, &out.packets); err != nil {
		return traffic{}, fmt.Errorf("parsing the counters of %s in %q: %w", uplink, table, err)
	}
	packets := in.packets + out.packets
	return traffic{bytes: in.bytes + out.bytes - ethernetHeader*packets, packets: packets}, nil
}
