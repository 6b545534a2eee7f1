// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command soak runs the whole product on real parts under random faults, and checks its invariants: make soak SEED=1 DURATION=20m.
//
// The chart runs the gateway, the approver, the persistent pool "edge" with two hosts in one site, and the autoscaled pool "burst". Each
// host has an emulated WAN and a disk of its own. The pods run the command in the directory workload.
//
// The release's pods run on two workers, behind load balancers with health checks. A worker that loses its power, is partitioned or is
// drained returns only after the node pods have left it, so a missing failover fails the run. These faults never overlap the rollback.
//
// # Phases
//
//  1. Warm-up: the last release is installed, and upgraded to the working tree while the workloads run. The workloads are then deleted, the
//     burst pool gets autoscale.spareSlots, and they run once more. The state of the hosts and the usage of the processes afterwards
//     become the baseline.
//  2. Outage: the workloads run again, and the API server stops. The edge hosts then lose their links until their offline engines have
//     taken over. All traffic must flow before and after that cut, and only then does the API server return.
//  3. Faults: the workloads continue for the duration, while two lanes inject the faults that the seed determines. The last third of the
//     duration restarts none of Tombolo's processes, so that leaks can accumulate. During its first half, one edge host cannot start pods,
//     and a DaemonSet that stands in for kube-proxy must roll out nevertheless.
//  4. Checks: the cluster must converge within five minutes. The workloads are then deleted, and the baseline must return.
//
// During the outage and the faults, the DaemonSet "shop", which has tombolo.dev/pull-before-stop, gets one new image after the other from a
// slow registry. None of its pods may begin to stop while its host's containerd lacks the next image (I20). Only a full disk excuses
// that, and at least one pod must have waited without one.
//
// Each client holds a connection to the echo of each target. One between a host and the cluster must outlast every fault, except the
// rollback and a power loss at one of its ends.
//
// The type check lists the checks. A seed repeats the faults and their times, but not the scheduling of the processes, so a failure may
// need several runs. A failure prints the seed, the timeline and the directory of the logs, which also has the containers' journal.
//
// Leaks are measured by metrics, for the nodes, the hosts, the gateways and the autoscaler. containerd's own files are not on a
// host's disk, so a full disk and a power loss do not damage them.
//
// The run repairs nothing. It only ends its own faults, and restarts a host's process as systemd does. The timeline has each state of the
// edge hosts' upgrades.
//
// # Flags
//
// -sabotage tests the checks: it breaks each of them on purpose, and succeeds only if each one fails. -hold keeps the testbed after a
// failure until the command is interrupted. Pass both in ARGS.
//
// # Concurrency
//
// The two lanes, the blocked host's fault, the load, the shop's releases, the cloud and the watches run at once. Each type states whether
// it is safe for concurrent use.
package main
