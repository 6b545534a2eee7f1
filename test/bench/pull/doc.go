// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command pull compares an image pull through the cluster with a direct one on the same emulated WAN. It needs root and Debian's
// docker-registry, and it asserts nothing. docs/performance.md has the results.
//
// The image has 1,000 MB in four uncompressed layers (-size, -layers). Both pulls cross the path of command wan (-rate, -round-trip, -loss,
// -congestion; CUBIC by default), while the node calls the host four times a second. The targets are 0.8 times the direct pull's speed, and
// the node pod's memory limit of 512 MiB.
package main
