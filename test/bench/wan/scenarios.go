// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The congestion controls that -congestion selects.
const (
	cubic = "cubic"
	bbr   = "bbr"
)

// The groups of rows that -rows selects.
const (
	groupDownload = "download"
	groupUpload   = "upload"
	groupSingle   = "single"
	groupRequests = "requests"
	groupLatency  = "latency"
	groupFairness = "fairness"
)

var (
	allCongestion = []string{cubic, bbr}
	allGroups     = []string{groupDownload, groupUpload, groupSingle, groupRequests, groupLatency, groupFairness}
)

// manyConnections is the number of connections of a busy pod.
const manyConnections = 16

// A profile is a path and what is measured on it.
type profile struct {
	name string
	path testbed.PathProfile
	// congestion and groups are the defaults of -congestion and -rows.
	congestion, groups []string
	// connections is the number of connections of a download or upload, and leastRatio is their target.
	connections int
	leastRatio  float64
	// exclusive is set if one link at a time keeps two CPUs busy.
	exclusive bool
}

var profiles = []profile{
	{
		name:        "lossy",
		path:        testbed.PathProfile{Mbits: 50, RoundTrip: 80 * time.Millisecond, Loss: 0.005},
		congestion:  allCongestion,
		groups:      allGroups,
		connections: manyConnections,
		leastRatio:  0.7,
	},
	{
		name:        "mobile",
		path:        testbed.PathProfile{Mbits: 10, RoundTrip: 120 * time.Millisecond, Loss: 0.015},
		congestion:  allCongestion,
		groups:      []string{groupDownload, groupUpload, groupSingle, groupRequests},
		connections: manyConnections,
		leastRatio:  0.7,
	},
	{
		name:        "clean",
		path:        testbed.PathProfile{Mbits: 50, RoundTrip: 80 * time.Millisecond},
		congestion:  []string{cubic},
		groups:      []string{groupFairness},
		connections: manyConnections,
		leastRatio:  0.7,
	},
	{
		name:        "fast",
		path:        testbed.PathProfile{Mbits: 300, RoundTrip: 100 * time.Millisecond},
		congestion:  []string{cubic},
		groups:      []string{groupDownload, groupUpload},
		connections: 1,
		leastRatio:  0.8,
		exclusive:   true,
	},
}

func profileNames() (names []string) {
	for _, p := range profiles {
		names = append(names, p.name)
	}
	return names
}

// A scenario is a profile with one congestion control. It is measured on every link.
type scenario struct {
	profile    profile
	congestion string
	groups     []string
}

// selectScenarios combines the named profiles with congestion controls and groups of rows. An empty list selects each profile's default.
func selectScenarios(names, congestion, groups []string) (selected []scenario) {
	orDefault := func(given, fallback []string) []string {
		if len(given) > 0 {
			return given
		}
		return fallback
	}
	for _, p := range profiles {
		if !slices.Contains(names, p.name) {
			continue
		}
		for _, algorithm := range orDefault(congestion, p.congestion) {
			selected = append(selected, scenario{profile: p, congestion: algorithm, groups: orDefault(groups, p.groups)})
		}
	}
	return selected
}

func (s scenario) has(group string) bool { return slices.Contains(s.groups, group) }

func (s scenario) String() string {
	path := s.profile.path
	return fmt.Sprintf("%s, %s: %g Mbit/s, %d ms round trip, %g%% loss",
		s.profile.name, s.congestion, path.Mbits, path.RoundTrip.Milliseconds(), path.Loss*100)
}
