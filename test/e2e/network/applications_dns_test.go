// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

// testChangingNames compares the answers on a host with those on the ordinary node. TestPodsLearnChangesOfNamesInTime has the upper limit.
func testChangingNames(a applications) {
	testnet.ChangeNames(a.Fixture, []*framework.Node{a.Node, a.west.node}, func(want string, names ...string) {
		a.Helper()
		for _, in := range []app{a.ordinary, a.east} {
			for _, name := range names {
				testnet.AwaitExec(a.on(in.node), in.Pod, want, sockprobe, "lookup", name)
			}
		}
	})
}
