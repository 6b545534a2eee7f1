// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"fmt"
	"strings"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// countGoroutines returns the goroutine counts of tombolo host and tombolo node.
func countGoroutines(f *framework.Fixture) (host, node int) {
	f.Helper()
	const metric = "go_goroutines "
	find := func(text string) int {
		for line := range strings.Lines(text) {
			var n int
			if value, ok := strings.CutPrefix(line, metric); ok {
				_, err := fmt.Sscan(value, &n)
				framework.Must(f.T, err)
				return n
			}
		}
		f.Fatalf("no metric %s", metric)
		return 0
	}
	if f.HostHasMetrics() {
		host = find(f.HostMetrics())
	}
	return host, find(f.NodeMetrics())
}
