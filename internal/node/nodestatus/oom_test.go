// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

func TestEachOOMKillSinceTheStartIsReportedOnce(t *testing.T) {
	var cursor oomCursor
	for i, step := range []struct {
		boot         string
		logged, want []uint64
	}{
		{"a", []uint64{5}, nil}, {"a", []uint64{5, 9, 12}, []uint64{9, 12}}, {"a", []uint64{5, 9, 12}, nil}, {"b", []uint64{3}, []uint64{3}},
	} {
		facts := &host.Facts{BootID: step.boot}
		for _, sequence := range step.logged {
			facts.OOMKills = append(facts.OOMKills, host.OOMKill{Sequence: sequence})
		}
		var got []uint64
		for _, kill := range cursor.advance(facts) {
			got = append(got, kill.Sequence)
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("step %d: got %v, want %v", i, got, step.want)
		}
	}
}
