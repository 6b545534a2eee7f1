// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package endpoint

import (
	"strings"
	"testing"

	"github.com/containerd/errdefs"
)

func TestParse(t *testing.T) {
	for text, want := range map[string][3]string{ // String, Address and URL
		"pool.example.com:8470":         {"pool.example.com:8470", "pool.example.com:8470", "https://pool.example.com:8470"},
		"192.0.2.1:443":                 {"192.0.2.1:443", "192.0.2.1:443", "https://192.0.2.1"},
		"[fe80::1%eth0]:8470":           {"[fe80::1%eth0]:8470", "[fe80::1%eth0]:8470", "https://[fe80::1%25eth0]:8470"},
		"wss://pool.example.com":        {"wss://pool.example.com", "pool.example.com:443", "https://pool.example.com"},
		"wss://pool.example.com:443/":   {"wss://pool.example.com", "pool.example.com:443", "https://pool.example.com"},
		"wss://example.com:8443/a/b-1/": {"wss://example.com:8443/a/b-1", "example.com:8443", "https://example.com:8443/a/b-1"},
		"wss://[2001:db8::443]/pool":    {"wss://[2001:db8::443]/pool", "[2001:db8::443]:443", "https://[2001:db8::443]/pool"},
	} {
		e, err := Parse(text)
		if got := [3]string{e.String(), e.Address(), e.URL()}; err != nil || got != want {
			t.Errorf("Parse(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestParseRejectsInvalidEndpoints(t *testing.T) {
	for remedy, texts := range map[string][]string{
		"must be the node's host:port, with": {"", "example.com", "example.com:0", ":8470", "example.com:8470/path", "1.2.3.999:1"},
		"no other scheme":                    {"ws://example.com", "https://example.com", "tls://example.com:8470"},
		"must be wss://":                     {"wss://", "wss://a:", "wss://a:65536", "wss://user@a", "wss://2001:db8::1", "wss://a?b"},
		"the path must":                      {"wss://a//", "wss://a/b?c", "wss://a/b c", "wss://a/../b", "wss://a/$(b)", "wss://a/%2e"},
	} {
		for _, text := range texts {
			if _, err := Parse(text); !errdefs.IsInvalidArgument(err) || !strings.Contains(err.Error(), remedy) {
				t.Errorf("Parse(%q): %v; want %q", text, err, remedy)
			}
		}
	}
}
