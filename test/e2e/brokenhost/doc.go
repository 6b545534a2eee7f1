// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package brokenhost tests that one host, whatever its state, stops no operation for the rest of the cluster.
//
// Each state has a cluster of its own, because a drain and the rollout of a DaemonSet affect all of it. The states can thus run in
// parallel, and none has to be undone. kube-proxy, the CNI's agents and systemd-logind are stand-ins. No test has an upper limit on
// elapsed time, but the suite runs alone, because three clusters need all of two CPUs.
package brokenhost
