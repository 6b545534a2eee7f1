// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package containerlogs

import (
	"testing"
)

func FuzzRestartNumber(f *testing.F) {
	for _, seed := range []string{"3.log", "3.log.20260101-120000.gz", "-1.log", "4294967296.log"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if n, ok := restartNumber(string(data)); n < 0 || (n > 0 && !ok) {
			t.Errorf("restart number %d, %v", n, ok)
		}
	})
}
