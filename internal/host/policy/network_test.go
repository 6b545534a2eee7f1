// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/containerd/errdefs"
)

func TestNetworkRules(t *testing.T) {
	m := newMachine(t)
	if p := m.policy(t, ""); p.AllowsCNIInstall() || len(p.CapturedCIDRs()) > 0 {
		t.Error("a policy without network rules allows network changes")
	}
	p := m.policy(t, `allow: {network: {installCNI: true, capturedCIDRs: [10.96.0.0/12, "fd00:96::/112"]}}`)
	if got := fmt.Sprint(p.CapturedCIDRs()); !p.AllowsCNIInstall() || got != "[10.96.0.0/12 fd00:96::/112]" {
		t.Errorf("AllowsCNIInstall() = %t, CapturedCIDRs() = %s", p.AllowsCNIInstall(), got)
	}
	for _, cidr := range []string{"", "*", "10.96.0.0", "10.96.0.1/12"} {
		_, err := Parse(fmt.Appendf(nil, "%sallow: {network: {capturedCIDRs: [10.0.0.0/8, %q]}}", header, cidr), Dirs{})
		if !errdefs.IsInvalidArgument(err) || !strings.Contains(err.Error(), "allow.network.capturedCIDRs[1]") {
			t.Errorf("CIDR %q: got %v, want InvalidArgument with the field's name", cidr, err)
		}
	}
}
