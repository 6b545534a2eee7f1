// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

func TestResetsAtALimitAreExportedBeforeTheFirstOne(t *testing.T) {
	if got := testutil.CollectAndCount(NewMetrics(nil).resets); got != 2 {
		t.Errorf("%d series, want those of flow_limit and memory_limit", got)
	}
}
