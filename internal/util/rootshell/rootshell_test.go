// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rootshell

import "testing"

// The tests of cmd/kubectl-tombolo cover Session.
func TestCheckDestination(t *testing.T) {
	for _, destination := range []string{"edge", "ada@192.0.2.1", "ada@corp@edge", `CORP\ada@edge`, "ssh://ada@[2001:db8::1]:2222", "fe80::1%eth0"} {
		if err := CheckDestination(destination); err != nil {
			t.Error(err)
		}
	}
	for _, destination := range []string{"", "ada@", "ssh://", "-v", "-ada@edge", "ada@-v", "ssh://-v", "edge one", "edge;true", "$(true)", "edge\n"} {
		if CheckDestination(destination) == nil {
			t.Errorf("%q was accepted", destination)
		}
	}
}
