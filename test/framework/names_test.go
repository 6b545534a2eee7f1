// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"net/netip"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

func TestUniqueNamesAreDistinctLabels(t *testing.T) {
	t.Run("a subtest, with punctuation", func(t *testing.T) {
		first, second := UniqueName(t), UniqueName(t)
		if first >= second || !strings.HasPrefix(first, "uniquename-") || len(validation.IsDNS1035Label(first)) > 0 {
			t.Errorf("the names are %q and %q", first, second)
		}
	})
}

func TestUniquePodCIDRsAreDisjointBlocksOfThePool(t *testing.T) {
	first, second := netip.MustParsePrefix(UniquePodCIDR(t)), netip.MustParsePrefix(UniquePodCIDR(t))
	if first.Overlaps(second) || !testbed.TomboloPool().Contains(first.Addr()) || !testbed.TomboloPool().Contains(second.Addr()) {
		t.Errorf("the CIDRs are %s and %s", first, second)
	}
}
