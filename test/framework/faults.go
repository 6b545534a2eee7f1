// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import "testing"

// FaultTest is a test that kills, cuts and restarts, and so needs a node of its own.
type FaultTest struct {
	Name string
	Run  func(*Fixture)
}

// RunFaultTests runs tests serially on a node that no other test uses meanwhile.
func RunFaultTests(t *testing.T, node *Node, tests []FaultTest) {
	t.Helper()
	for _, tc := range tests {
		t.Run(tc.Name, func(t *testing.T) {
			Must(t, node.AwaitNodeReady(t.Context()))
			tc.Run(NewFixture(t, node))
		})
		if t.Failed() {
			return // the next subtest would only repeat the failure
		}
	}
}
