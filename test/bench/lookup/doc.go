// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command lookup times an uncached name lookup and the first HTTP request after it, from a pod on a host behind an emulated WAN. It needs
// root, and it asserts nothing. docs/performance.md has the results.
//
// The chart runs with "profile: full", and the Services' backend runs on an ordinary node. Each sample resolves the full name of another
// Service without a trailing dot, so Go's resolver follows the pod's search list of three domains, with A and AAAA in parallel. The pod
// then opens a connection and reads a small response.
//
// In the baseline, the same pod bypasses Tombolo across the same WAN. It sends its queries to a relay in front of the same CoreDNS, and
// its request to a server at the cluster's end of the WAN. The two kinds of samples alternate. The target is half of the baseline's median.
//
// Tombolo's lookup takes one round trip instead of four. The connection and the request take one each on both sides, so the ratio
// approaches 0.5 as the delay grows.
package main
