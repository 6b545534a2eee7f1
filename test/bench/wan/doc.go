// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command wan compares the traffic of a pod on a Tombolo host with plain TCP connections on the same emulated WAN. It needs root and
// nginx, and it asserts nothing. docs/performance.md has the results.
//
// Each link has its own host and its own [testbed.Path]. This binary is also the server and the clients, in pods and outside, so it must
// be built without cgo.
//
// # Method
//
// The path forwards IP packets between two TUN devices, with a delay, random loss (-seed), a rate and a tail-drop queue of one round trip
// in each direction. Only the traffic between the host and the cluster crosses it. The routes lock the congestion control (-congestion) at
// both ends and in the pods, and "tombolo host" restarts for each profile and congestion control. Besides the profiles (-profiles) of the results, "clean"
// is "lossy" without loss, and measures only fairness. On "fast", the kernel's default send buffer limits a plain connection.
//
// -links selects among tls, where the node dials the host; pool, where the host dials the pod of another slot, which forwards the
// connection; wss, where nginx on the cluster's side of the path precedes that pod; and ssh, which has one TCP connection and therefore
// misses the targets for many. -serial measures one link at a time. The backend's node has a gateway, so the pods' connections are packets, except over ssh.
//
// Each load runs for 3 seconds (-warm-up) before the receiver counts it for 8 seconds (-duration). With -runs, the median of
// that many runs of Tombolo counts. -rows selects the loads:
//
//   - download and upload: 16 connections, or one on "fast".
//   - single: a download and an upload on one connection.
//   - requests: 16 open connections, each with one request in flight for a response of 20 kB.
//   - latency: five times a second during the download and the upload, one unary call from the node to the host, one uncached query from
//     another pod to the cluster DNS, and a check of the Node. A failure counts as 5 s. A request to the kubelet API's /logs triggers the
//     call, so its time includes the API server's proxy.
//   - fairness: the share of a pod with one connection beside a pod with 16, in each direction.
//
// -tombolo, -output, -plot and -input are as for command datapath.
//
// # Reading the results
//
// The comparison of packets with the flows of 0.11 is over reverse://. Each value is the median of five runs, except for 0.11 on "fast". A
// single transfer of packets uses two lanes, which explains its gain with CUBIC. BBR does not raise Tombolo's request rate: that ratio is
// higher because plain TCP's rate is lower with BBR.
//
// # Targets
//
// The targets are at least 0.7 times plain TCP's rate (0.8 on "fast") and 0.6 times its requests per second, at most twice its median
// latency, and at most 3 times the idle latency of calls and DNS queries on a saturated path.
//
// # Concurrency
//
// A path carries one measurement at a time. The links are measured concurrently, except on a profile that needs the whole machine.
package main
