// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"testing"
	"testing/fstest"
)

func TestClientIDHasTheHostnameAndTheUniquifier(t *testing.T) {
	for name, c := range map[string]struct{ filesystem, identifier, parameter, want string }{
		"version 3":                   {"nfs", "(null)", "", ""},
		"default":                     {"nfs4", "(null)", "", "pi"},
		"module parameter":            {"nfs4", "(null)", "a", "pi/ca978112ca1b"},
		"identifier takes precedence": {"nfs4", "b", "a", "pi/3e23e8160039"},
	} {
		got, err := clientID(fstest.MapFS{
			"proc/self/mountinfo":                      {Data: []byte("90 25 0:50 / /mnt rw - " + c.filesystem + " nas:/export rw\n")},
			"proc/sys/kernel/hostname":                 {Data: []byte("pi\n")},
			"sys/fs/nfs/net/nfs_client/identifier":     {Data: []byte(c.identifier + "\n")},
			"sys/module/nfs/parameters/nfs4_unique_id": {Data: []byte(c.parameter + "\n")},
		})
		if got != c.want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}
