// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package sshlink

import (
	"strings"
	"testing"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/protocol/endpoint"
)

func TestParseAddress(t *testing.T) {
	for text, want := range map[string]Address{
		"root@edge":                     {"root", "edge", "22"},
		"root@edge.example.com:2222":    {"root", "edge.example.com", "2222"},
		"me@[2001:db8::1]":              {"me", "2001:db8::1", "22"},
		"me@[2001:db8::1]:022":          {"me", "2001:db8::1", "22"},
		"first.last@corp.example@1.2.3": {"first.last@corp.example", "1.2.3", "22"},
	} {
		got, err := ParseAddress(text)
		if err != nil || got != want {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for text, remedy := range map[string]string{
		"edge":          "use user@host",
		"@edge":         "invalid user name",
		"-o@edge":       "invalid user name",
		"a b@edge":      "invalid user name",
		"a/b@edge":      "invalid user name",
		"me@":           "neither a DNS name nor",
		"me@a b":        "neither a DNS name nor",
		"me@300.0.2.1":  "neither a DNS name nor",
		"me@edge:":      "port from 1 to 65535",
		"me@edge:0":     "port from 1 to 65535",
		"me@edge:65536": "port from 1 to 65535",
		"me@edge:22/x":  "port from 1 to 65535",
		"me@fe80::1":    "brackets",
		"me@[edge":      "neither a DNS name nor",
	} {
		got, err := ParseAddress(text)
		if !errdefs.IsInvalidArgument(err) || !strings.Contains(err.Error(), text) || !strings.Contains(err.Error(), remedy) {
			t.Errorf("%q: %+v, %v, want %q", text, got, err, remedy)
		}
	}
	if _, err := ParseAddress("me:secret@edge"); err == nil || strings.Contains(err.Error(), "secret") || !strings.Contains(err.Error(), "password") {
		t.Errorf("a password: %v", err)
	}
}

func TestIPv6ZoneMustBeAnInterfaceName(t *testing.T) {
	for zone, want := range map[string]bool{
		"eth0": true, "2": true, "br-lan.10": true, "WG_0": true,
		"": false, "eth0]:1": false, "[": false, "a%b": false, "a b": false, "a\n": false, "a/b": false, "a@b": false, "\xff": false,
	} {
		if got := endpoint.IsHost("fe80::1%" + zone); got != want {
			t.Errorf("zone %q: accepted is %v", zone, got)
		}
	}
}

func FuzzParseAddress(f *testing.F) {
	for _, seed := range []string{"root@edge", "me@[::1]:22", "a@b@c:1", "@", "me@[::1", "me@fe80::1%eth0", "me@[fe80::1%eth0]:9"} {
		f.Add(seed)
	}
	f.Add("e@[fe80::1%eth0]:1%eth0]") // a zone that contains the closing bracket of an address
	f.Fuzz(func(t *testing.T, text string) {
		address, err := ParseAddress(text)
		if err != nil {
			return
		}
		again, err := ParseAddress(address.String())
		if err != nil || again != address {
			t.Errorf("%q is %+v, and that %+v, %v", text, address, again, err)
		}
		if strings.ContainsAny(address.HostPort(), " \n/@") {
			t.Errorf("%q resolves to %q", text, address.HostPort())
		}
	})
}
