// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command scale measures what a pool costs the cluster: the memory, CPU and API requests of a free slot, of a slot with a host and
// of a slot with pods, and the time for all hosts to join and to reconnect. With -services, it measures what a change of one
// endpoint costs a node, its host and their link instead. docs/performance.md has the results.
//
// The control plane, the pool's pods and "tombolo host" are real. The hosts' runtime is package fakecri, served by this process.
//
// No result makes the command fail.
//
// # Method
//
// The pool's pods are processes behind one round-robin address, and each host has its own network namespace. Each pod has one container and
// the default token volume. Requests and watches are counted in the API server's audit log, and memory and CPU are read from /proc. -window
// sets the length of each idle measurement.
//
//   - The cluster has no DNS Service, so each pod gets a MissingClusterDNS event once a minute, as with a kubelet. The CPU figures include
//     these events.
//   - Every 10 s, a slot with a host renews its Node's Lease and reads its own. It reports the Node's status every 5 minutes. A free slot
//     reads its Lease once a minute, so a shorter window can miss that request.
//   - A join costs about 74 API requests, a pod's start 10, and a reconnection one. Each ConfigMap or Secret that a host's pods reference
//     adds one watch.
//   - The hosts join in waves. If 100 join at once on 2 CPUs and the API server has no CPU priority, they get their slots, but API requests
//     then time out and many Nodes are not Ready minutes later.
//
// -services takes a list of Service counts. It runs one slot with --offline and the chart's memory limit, and one host with 50 pods. Each
// Service has 20 endpoints, and nine of ten are headless. Bytes are counted in both directions. The means include the periodic work that
// falls into the measurement, such as polls and garbage collections.
//
// -cluster-pods runs two slots side by side, one with --pod-to-pod, --network-policy and --direct-endpoints. The pods are written to
// etcd, and do not run. They are in 100 namespaces, and 50 are on each Node. Each has about 6 KB and five labels, and each workload has ten
// pods. One workload in ten is a StatefulSet, whose pods have labels of their own. Five namespaces have a policy with peers in all
// namespaces. Both slots start at once and list the cluster, and then 20 pods per second are replaced for -window. The result is the
// difference between the peaks of their resident memory (VmHWM) over that whole time. It is measured twice: with Nodes that have no pod
// CIDRs, so that the host captures each pod's address, and with pod CIDRs.
//
// A replacement of a pool pod needs no scheduling and no image pull here. The pool pods on one machine share the binary, which is the
// difference between their RSS and PSS. The extrapolation to 1,000 hosts is linear, and omits the watches that grow with the cluster, so it
// is a lower bound.
package main
