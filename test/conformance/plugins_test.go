// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"maps"
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

func TestGroupCacheKeepsEarlierResultsAndSkips(t *testing.T) {
	cached := Results{"earlier": {Outcome: Passed}, "unselected": {Outcome: Passed}, "rerun": {Outcome: Failed}, "skips": {Outcome: Failed}}
	cached.record([]string{"rerun", "skips"}, Results{"rerun": {Outcome: Passed}})
	if got := cached["skips"].Outcome; got != Skipped {
		t.Errorf("a test without a result is recorded as %q", got)
	}
	got := cached.ran([]string{"earlier", "rerun", "skips"})
	if names := slices.Sorted(maps.Keys(got)); !slices.Equal(names, []string{"earlier", "rerun"}) || len(got.failures()) > 0 {
		t.Errorf("results %v", got)
	}
}

func TestNarrowedGroupKeepsItsCluster(t *testing.T) {
	for name, group := range pluginGroups {
		s := group.only([]string{"[sig-storage] a (b)"})
		if s.pair || s.dra != group.dra || !slices.Equal(s.plugins, group.plugins) {
			t.Errorf("%s: %+v", name, s)
		}
		if want := []string{`--focus=\[sig-storage\] a \(b\)$`}; !slices.Equal(s.arguments(), want) {
			t.Errorf("%s: arguments %q, want %q", name, s.arguments(), want)
		}
	}
}

func TestOnlyPluginTestsNeedPluginImages(t *testing.T) {
	for list, want := range map[string]bool{"[sig-node] a\n[sig-network] b": false, draTestPrefix + "a": true, csiTestPrefix + "a": true} {
		if got := len(quickSelection(list).plugins) > 0; got != want {
			t.Errorf("%q: needs plugin images: %t, want %t", list, got, want)
		}
	}
}

func TestCheckGroup(t *testing.T) {
	for _, c := range []struct {
		group, gates string
		kind         nodes.Kind
		ok           bool
	}{
		{"node", "Gate", nodes.TomboloUnix, true},
		{"dra", "", nodes.TomboloUnix, true},
		{"csi", "Gate", nodes.TomboloTLS, false},
		{"network", "", nodes.TomboloTLS, true},
		{"network", "", nodes.TomboloUnix, false},
		{"gpu", "", nodes.TomboloTLS, false},
	} {
		if err := (&runner{}).checkGroup(c.group, c.kind, c.gates); (err == nil) != c.ok {
			t.Errorf("%+v: error %v", c, err)
		}
	}
}
