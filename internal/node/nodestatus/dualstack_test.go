// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"fmt"
	"maps"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestNodeAddressesFollowTheConfigurationAcrossRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v4, v6, other := netip.MustParseAddr("10.1.2.3"), netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("2001:db8::2")
		var existing []runtime.Object
		for _, ips := range [][2]netip.Addr{{v4, v6}, {v4, v6}, {v4, other}, {other, v4}, {v4}, {v4, v6}, {v4}} {
			c := newCluster(t, testState(), existing...)
			c.config.NodeIP, c.config.SecondaryNodeIP = func() netip.Addr { return ips[0] }, ips[1]
			c.start()
			c.after(10 * time.Minute)
			c.stop()
			want := fmt.Sprintf("[{InternalIP %s}]", ips[0])
			if ips[1].IsValid() {
				want = fmt.Sprintf("[{InternalIP %s} {InternalIP %s}]", ips[0], ips[1])
			}
			if got := fmt.Sprint(c.node().Status.Addresses); got != want {
				t.Fatalf("addresses %s, want %s\n%s", got, want, c.log)
			}
			existing = []runtime.Object{c.node()}
		}
	})
}

func TestNewAddressTypeReplacesTheOneOfTheRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ip := netip.MustParseAddr("10.1.2.3")
		first := newCluster(t, testState())
		first.config.NodeIP = func() netip.Addr { return ip }
		first.start()
		first.after(time.Minute)
		first.stop()
		registered := first.node()
		// virtual-kubelet records what it has applied only with its first patch.
		maps.DeleteFunc(registered.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, "virtual-kubelet.io/") })

		c := newCluster(t, testState(), registered)
		c.config.NodeIP, c.config.AddressType = first.config.NodeIP, v1.NodeExternalIP
		c.start()
		c.after(time.Minute)
		c.stop()
		if got := fmt.Sprint(c.node().Status.Addresses); got != "[{ExternalIP 10.1.2.3}]" {
			t.Errorf("the addresses are %s\n%s", got, c.log)
		}
	})
}
