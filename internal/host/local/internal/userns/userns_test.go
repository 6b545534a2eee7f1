// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package userns

import (
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

func FuzzIDRange(f *testing.F) {
	f.Add([]byte(`{"uidMappings":[{"hostId":131072,"containerId":0,"length":65536}],"gidMappings":[{"hostId":131072,"containerId":0,"length":65536}]}`), "tombolo:65536:65536\n")
	f.Add([]byte(`{"uidMappings":[{}],"gidMappings":[{}]}`), "tombolo:4294967295:4294967295")
	f.Fuzz(func(t *testing.T, record []byte, subordinates string) {
		ranges := parseSubordinates([]byte(subordinates), "tombolo")
		if got, err := parseIDRange(record); err == nil {
			ranges = append(ranges, got)
			if checkIDs(got) != nil {
				t.Errorf("%q returns %v", record, got)
			}
		}
		for _, r := range ranges {
			if checkIDs(r) == nil && (r.First < host.IDsPerPod || r.First+r.Length < r.First) {
				t.Errorf("%v is accepted as a pod ID range", r)
			}
		}
	})
}
