// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"strings"
	"testing"
)

func TestParseNamesWhitespace(t *testing.T) {
	for _, tc := range []struct{ file, want string }{
		{"allow:\n\tprivileged: true\n", "line 4, column 1: unexpected tab"},
		{"allow:\n  privileged:\u00a0true\n  nodeLogs: true\n", "line 4, column 14: unexpected non-breaking space"},
		{"allow:\n\u00a0 network:\n\u00a0 \u00a0 inbound: true\n", "line 4, column 1: unexpected non-breaking space"},
		{"allow:\n  hostNamespaces: [pid,\u00a0ipc]\n", "line 4, column 24: unexpected non-breaking space"},
		{"allow:\n  devices: [/dev/a\u00a0b]\n  other: 1\n", "line 5: allow: unknown key"},
	} {
		_, err := Parse([]byte(header+tc.file), Dirs{})
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("%q results in %v, want the prefix %q", tc.file, err, tc.want)
		}
	}
}
