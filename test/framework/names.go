// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// namePrefixLength keeps a name short enough to occur twice in the name of a chart's object, as its release and as its pool.
const namePrefixLength = 10

var (
	names, podCIDRs atomic.Int32
	notInNames      = regexp.MustCompile(`[^a-z0-9]`)
)

// UniqueName returns a DNS label that begins with the test's name, such as checknetwo-007. No other call in the suite returns it, and
// the names of one test sort in the order of the calls.
func UniqueName(t *testing.T) string {
	t.Helper()
	prefix := notInNames.ReplaceAllString(strings.ToLower(strings.TrimPrefix(t.Name(), "Test")), "")
	name := fmt.Sprintf("%.*s-%03d", namePrefixLength, prefix, names.Add(1))
	t.Logf("the name %s belongs to this test", name)
	return name
}

// UniquePodCIDR returns a /24 of the default pod network pool that no other call in the suite returns. It starts at the end of the pool,
// because nodes without --pod-cidr claim blocks from its beginning.
func UniquePodCIDR(t *testing.T) string {
	t.Helper()
	const maxBlocks = 128
	count := podCIDRs.Add(1)
	if count > maxBlocks {
		t.Fatalf("the suite has used its %d pod CIDRs", maxBlocks)
	}
	address := testbed.TomboloPool().Addr().As4()
	address[2] -= byte(count) //nolint:gosec // count is at most maxBlocks
	return netip.PrefixFrom(netip.AddrFrom4(address), 24).String()
}
