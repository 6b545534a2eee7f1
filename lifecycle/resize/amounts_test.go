// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestUnlimitedComparesAsLargest(t *testing.T) {
	for _, tt := range []struct {
		from, to amounts
		grows    bool
	}{
		{amounts{memoryLimit: 1}, amounts{memoryLimit: 2}, true},
		{amounts{memoryLimit: 2}, amounts{memoryLimit: 1}, false},
		{amounts{memoryLimit: 1}, amounts{}, true},
		{amounts{}, amounts{memoryLimit: 1}, false},
		{amounts{memoryRequest: 1}, amounts{memoryRequest: 2}, true},
		{amounts{memoryRequest: 2}, amounts{memoryRequest: 1}, false},
	} {
		if got := tt.from.grows(tt.to, v1.ResourceMemory); got != tt.grows {
			t.Errorf("from %+v to %+v: grows %v, want %v", tt.from, tt.to, got, tt.grows)
		}
	}
}
