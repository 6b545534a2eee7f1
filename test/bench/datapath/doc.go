// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command datapath measures the traffic of a pod on a Tombolo host, as ratios to a reference in the same run. It needs root, HAProxy,
// wireguard-go and nft, and it asserts nothing. docs/performance.md has the results.
//
// Tombolo has the full profile, so the traffic passes three relays: the host, the node, and the gateway on the backend's worker.
// This binary is also the pods' server and client, so it must be built without cgo.
//
// # Method
//
// Tombolo and the reference take turns for 5 rounds (-rounds) of 2 seconds (-duration). A ratio is the median of the rounds' ratios. -rows
// selects among these groups:
//
//   - flow: one TCP connection, in each direction. CPU time is the user and system time of all relays. The reference is two
//     relays of Debian's HAProxy in TCP mode, in the network namespaces of Tombolo's host and node, with TLS 1.3 and AES-128-GCM between
//     them, and default threads and buffers.
//   - requests: 32 open connections, each with one small HTTP/1.1 request in flight, using net/http. The reference is the same client in a
//     pod beside the backend, through kube-proxy in iptables mode.
//   - connections: 32 clients that open a connection for each request, with the same reference.
//   - tunnel: requests, connections and a download, against two wireguard-go processes, on the host and on the backend's worker. A tunnel's
//     added CPU time is that of the whole machine per request, connection or GB, less the same for the pod beside the backend in that round.
//   - pool: the same loads on a host whose link passes another slot's pod, against a host of that pool whose link does not.
//   - site: one TCP connection to a pod on another host of the site, while nftables counts all bytes on both links, which should carry only
//     their periodic calls. The reference is the same two pods through a hostPort. Both paths cross veth pairs with segmentation offload,
//     so a network card that cannot offload VXLAN costs more CPU time.
//   - busy: a pod on a host calls a backend that requests 100m, while a workload on one of two workers requests 60% of the CPUs and uses
//     them all. That worker runs either the slot or the backend. Each sample follows one with the workload paused, which gives the idle
//     rate. The reference is a pod on the busy worker that requests 100m, called from the other worker. Requests are sequential, and the
//     flow is a download. The group ends with the peak RSS of the chart's containers.
//
// The groups pool and busy install the chart with the README's values, except for a small pool behind a NodePort. The other groups use the
// cluster of the network conformance group, whose link is tls://.
//
// The client, the backend, the relays and the control plane share the CPUs. The rates are therefore bound by their total CPU time, and the
// request ratios also depend on the cost of the client and the server.
//
// The chart's default memory requests cover the peak RSS of the group busy, because under memory pressure the kubelet first evicts the pods
// that exceed their requests.
//
// # Options
//
//   - -tombolo FILE measures another binary, which must have the flags of the full profile. -chart installs another chart.
//   - -output and -plot name the JSON file with every sample and the SVG plot, by default in bin/. -input prints and plots an earlier JSON
//     file.
//   - -profiles DIR records each relay with perf in an extra round. It needs an unstripped binary, such as one from "go build".
//
// # Targets
//
// The targets are at most 1.5 times the reference's CPU time, and at least 0.8 times its rate for one flow, 0.6 for requests and 0.5 for
// new connections. On a busy worker, a pod on a host should keep at least half of the share of its idle rate that an ordinary pod keeps.
// The tunnel should add at most half of the CPU time that wireguard-go adds, and exceed its rates.
//
// # Concurrency
//
// One client runs at a time. The two paths of a measurement take turns in each round.
package main
