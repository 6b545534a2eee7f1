// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package streaming

import (
	"net/netip"
	"testing"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/host/local/internal/machine"
)

func TestStreamingAddressMustBeLocal(t *testing.T) {
	info := &machine.Reader{Interfaces: func(func(string) bool) ([]machine.Interface, error) {
		return []machine.Interface{{Name: "eth0", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.7")}}}, nil
	}}
	d := &Dialer{IsLocal: info.HasAddress}
	for address, want := range map[string]string{
		"127.0.0.1:80":    "127.0.0.1:80",
		"[::1]:80":        "[::1]:80",
		"localhost:80":    "localhost:80",
		"0.0.0.0:80":      "127.0.0.1:80",
		"[::]:80":         "localhost:80",
		"192.0.2.7:80":    "192.0.2.7:80",
		"192.0.2.8:80":    "",
		"example.com:80":  "",
		"169.254.1.1:80":  "",
		"no port":         "",
		"[2001:db8::1]:1": "",
	} {
		got, err := d.dialTarget(address)
		if got != want || (want == "") != errdefs.IsPermissionDenied(err) {
			t.Errorf("%s: %q, %v, want %q", address, got, err, want)
		}
	}
}
