// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"path/filepath"
	"testing"

	"github.com/tombolo-dev/tombolo/test/stored"
)

func TestStoredProbationAndFailureKeepEveryField(t *testing.T) {
	stored.Each(t, "upgrade", "0.4", func(f *stored.Fixture) {
		record, ok := installation(filepath.Join(f.Unpack("probation"), "tombolo")).probation()
		f.Equal("whether the probation is readable", ok, true)
		f.Whole(f.Read("probation/*/probation.json"), record)

		last := installation(filepath.Join(f.Unpack("reverted"), "tombolo")).lastFailure()
		read := failure{Version: failureVersion, SHA256: last.GetSha256(), Attempt: last.GetAttempt(), Reason: last.GetReason()}
		f.Whole(f.Read("reverted/*/failure.json"), read)
	})
}
