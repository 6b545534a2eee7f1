// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestParseOptionsNamesTheBadFlag(t *testing.T) {
	for _, args := range [][]string{
		{"-links", "tls,udp"}, {"-runs", "0"}, {"-profiles", ""}, {"-congestion", "reno"}, {"-rows", "udp"}, {"-duration", "0s"}, {"-warm-up", "-1s"},
	} {
		if _, err := parseOptions(args); err == nil || !strings.Contains(err.Error(), args[0]) {
			t.Errorf("parseOptions(%q) = %v, want an error that names %s", args, err, args[0])
		}
	}
}

func TestSelectScenariosOverridesTheProfilesDefaults(t *testing.T) {
	for _, test := range []struct {
		names, congestion, groups, want []string
	}{
		{names: []string{"fast", "clean"}, want: []string{"clean cubic [fairness]", "fast cubic [download upload]"}},
		{names: []string{"fast"}, congestion: []string{bbr}, want: []string{"fast bbr [download upload]"}},
		{names: []string{"mobile"}, groups: []string{groupLatency}, want: []string{"mobile cubic [latency]", "mobile bbr [latency]"}},
	} {
		var got []string
		for _, s := range selectScenarios(test.names, test.congestion, test.groups) {
			got = append(got, fmt.Sprint(s.profile.name, " ", s.congestion, " ", s.groups))
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("selectScenarios(%q, %q, %q) = %q, want %q", test.names, test.congestion, test.groups, got, test.want)
		}
	}
}
