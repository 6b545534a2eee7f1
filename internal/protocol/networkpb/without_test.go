// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"strings"
	"testing"
)

func TestWithoutPodCIDRsInAnyOrder(t *testing.T) {
	for _, tc := range []struct{ all, dropped, want string }{
		{"b d f", "a b c f g", "d"},
		{"a a b", "a", "a b"},
		{"a b", "", "a b"},
		{"c a b", "a", "c b"},
		{"a b c", "c a", "b"},
	} {
		rest := (&Cluster{PodCidrs: strings.Fields(tc.all)}).Without(&Cluster{PodCidrs: strings.Fields(tc.dropped)})
		if got := strings.Join(rest.GetPodCidrs(), " "); got != tc.want {
			t.Errorf("%q without %q = %q, want %q", tc.all, tc.dropped, got, tc.want)
		}
	}
}
