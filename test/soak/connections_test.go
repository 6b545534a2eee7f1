// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

func TestCheckHeldConnections(t *testing.T) {
	before, during := period{second(-5), second(0)}, period{second(2), second(3)}
	for name, c := range map[string]struct {
		// events has a kind for each second, from second 1 on.
		events           string
		hazards          hazards
		powerLosses      []period
		outlived, broken int
	}{
		"it outlives a kill":             {events: "connected echoed echoed echoed", hazards: hazards{kills: []time.Time{second(0), second(3)}}, outlived: 1},
		"a kill ends it":                 {events: "connected echoed broken connected echoed", hazards: hazards{kills: []time.Time{second(3)}}, broken: 1},
		"it has met the last release":    {events: "connected echoed echoed broken", hazards: hazards{released: during}},
		"the rollback has not ended":     {events: "connected broken", hazards: hazards{released: period{from: second(0)}}},
		"it began after the rollback":    {events: "connected broken", hazards: hazards{released: before}, broken: 1},
		"its client's worker lost power": {events: "connected echoed echoed broken", hazards: hazards{workerLosses: []period{during}}},
		"its server's host lost power":   {events: "connected echoed echoed broken", powerLosses: []period{during}},
		"it began after a power loss":    {events: "connected broken", powerLosses: []period{before}, broken: 1},
	} {
		var events []journal.Event
		for i, kind := range strings.Fields(c.events) {
			events = append(events, journal.Event{Time: second(i + 1), Node: nodes.Worker, Subject: sentinel(0), Kind: journal.Kind(kind)})
		}
		outlived, found := checkHeldConnections(events, c.hazards, map[string]disruptions{edgeNode(0): {powerLosses: c.powerLosses}}, second(100))
		if outlived != c.outlived || len(found) != c.broken {
			t.Errorf("%s: it outlived %d kills with the violations %v, want %d kills and %d violations", name, outlived, found, c.outlived, c.broken)
		}
	}
}
