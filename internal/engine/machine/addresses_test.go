// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"slices"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/host"
)

func TestHostIPsAreRoutable(t *testing.T) {
	s := State{Facts: &host.Facts{Addresses: []string{"127.0.0.1", "169.254.169.254", "0.0.0.0", "224.0.0.1", "::1", "fe80::1", "fd00::1%eth0", "192.0.2.1"}}}
	if got := s.HostIPs(); !slices.Equal(got, []string{"192.0.2.1"}) {
		t.Errorf("HostIPs() = %v", got)
	}
}
