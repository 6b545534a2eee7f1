// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"strings"
	"testing"
)

func TestParseConfigNamesWhitespace(t *testing.T) {
	for _, tc := range []struct{ file, want string }{
		{"providers:\n\t- name: a\n", "line 2, column 1: unexpected tab"},
		{"apiVersion: kubelet.config.k8s.io/v1\nkind: CredentialProviderConfig\u00a0\n", "line 2, column 31: unexpected non-breaking space"},
		{"kind: Other # a\u00a0b\n", "kind "},
	} {
		_, err := parseConfig([]byte(tc.file))
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("%q results in %v, want the prefix %q", tc.file, err, tc.want)
		}
	}
}
