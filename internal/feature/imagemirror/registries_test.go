// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagemirror

import (
	"net/netip"
	"strings"
	"testing"
)

func TestForbiddenAddresses(t *testing.T) {
	for want, addresses := range map[bool]string{
		true: `127.0.0.1 127.9.9.9 ::1 0.0.0.0 0.1.2.3 :: 169.254.169.254 169.254.170.2 fe80::1 fe80::1%eth0 224.0.0.1 ff02::1 255.255.255.255
			::ffff:127.0.0.1 ::ffff:169.254.169.254 ::127.0.0.1 64:ff9b::169.254.169.254 64:ff9b:1::7f00:1
			fd00:ec2::254 fd00:ec2::254%eth0 fd20:ce::254 100.100.100.200 168.63.129.16 ::ffff:168.63.129.16 192.0.0.192`,
		false: `10.96.0.10 172.20.1.1 192.168.1.1 100.64.0.1 203.0.113.7 fd00:10:96::a 2001:db8::1 ::ffff:10.96.0.10 64:ff9b::203.0.113.7`,
	} {
		for address := range strings.FieldsSeq(addresses) {
			if got := Forbidden(netip.MustParseAddr(address)); got != want {
				t.Errorf("Forbidden(%s) = %v", address, got)
			}
		}
	}
}

func TestRegistriesMatch(t *testing.T) {
	for _, c := range []struct {
		entries, host   string
		contains, plain bool
	}{
		{"ghcr.io", "ghcr.io", true, false},
		{"https://GHCR.io/", "Ghcr.IO", true, false},
		{"ghcr.io", "ghcr.io:8443", false, false},
		{"ghcr.io", "ghcr.io.example.com", false, false},
		{"index.docker.io", "docker.io", true, false},
		{"*.dkr.ecr.*.amazonaws.com", "1.dkr.ecr.eu-west-1.amazonaws.com", true, false},
		{"*.example.com", "a.b.example.com", false, false},
		{"http://registry.ci.svc:5000", "registry.ci.svc:5000", true, true},
		{"http://registry.ci.svc:5000", "registry.ci.svc:5001", false, false},
		{"http://10.96.0.9", "10.96.0.9:80", false, true},
		{"http://[fd00::9]:5000", "[fd00::9]:5000", true, true},
		{"*", "10.96.0.9:5000", true, false},
		{"*", "localhost:5000", false, false},
		{"*", "127.0.0.1:5000", false, false},
		{"*", "[::1]:5000", false, false},
		{"*", "169.254.169.254", false, false},
	} {
		r, err := ParseRegistries([]string{c.entries})
		if err != nil || r.Contains(c.host) != c.contains || r.AllowsHTTP(c.host) != c.plain {
			t.Errorf("%+v: contains %v, allows HTTP %v, error %v", c, r.Contains(c.host), r.AllowsHTTP(c.host), err)
		}
	}
}

func TestParseRegistriesRejectsInvalidEntries(t *testing.T) {
	for _, entry := range []string{
		"", "nginx", "http://*", "ghcr.io/team", "ftp://ghcr.io", "user@ghcr.io", "ghcr.io:https", "localhost:5000", "http://127.0.0.1:5000",
		"169.254.169.254",
	} {
		if _, err := ParseRegistries([]string{"ghcr.io", entry}); err == nil || !strings.Contains(err.Error(), `"`+entry+`"`) {
			t.Errorf("entry %q: got %v, want an error that names it", entry, err)
		}
	}
}

func TestRegistriesMatchAllNamesOfDockerHub(t *testing.T) {
	names := []string{"docker.io", "index.docker.io", "Registry-1.docker.io", "registry.hub.docker.com", "registry-1.docker.io:443"}
	for _, entry := range append([]string{"*.docker.io"}, names...) {
		r, err := ParseRegistries([]string{entry})
		if err != nil || r.Contains("ghcr.io") || r.Contains("docker.io:5000") {
			t.Errorf("%s is invalid (%v), or matches another registry", entry, err)
		}
		for _, name := range names {
			if !r.Contains(name) {
				t.Errorf("%s does not match %s", entry, name)
			}
		}
	}
}
