// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command scale measures what Tombolo costs a cluster. docs/performance.md has the results, and no result makes the command fail.
//
//   - Without flags, it measures the memory, CPU and API requests of a free slot, of a slot with a host and of a slot with pods, and the
//     time for all hosts to join and to reconnect.
//   - With -services, it measures what a change of one endpoint costs a node, its host and their link.
//   - With -cluster-pods, it compares a host with kube-proxy in a large cluster with churn.
//   - With -operations, it times an operator's commands for a fleet.
//
// # A pool
//
// The control plane, the pool's pods and "tombolo host" are real. The hosts' runtime is package fakecri, served by this process.
//
// The pool's pods are processes behind one round-robin address, and each host has its own network namespace. Each pod has one container and
// the default token volume. Requests and watches are counted in the API server's audit log, and memory and CPU are read from /proc. -window
// sets the length of each idle measurement.
//
//   - The cluster has no DNS Service, so each pod gets a MissingClusterDNS event once a minute, as with a kubelet. The CPU figures include
//     these events.
//   - Every 10 s, a slot with a host renews its Node's Lease and reads its own. It reports the Node's status every 5 minutes. A free slot
//     reads its Lease once a minute, so a shorter window can miss that request.
//   - Each ConfigMap or Secret that a host's pods reference adds one watch.
//   - The pods have the settings of the chart's minimal profile, and a lower CPU priority than the control plane. A replacement needs no
//     scheduling and no image pull. The pods share the binary, which is the difference between their RSS and PSS.
//
// -services takes a list of Service counts. It runs one slot with --offline and the chart's memory limit, and one host with 50 pods. Each
// Service has 20 endpoints, and nine of ten are headless. Bytes are counted in both directions. The means include the periodic work that
// falls into the measurement, such as polls and garbage collections.
//
// # What grows with a pool
//
//   - Simultaneous joins load the control plane, so "tombolo host join" may need a longer --timeout.
//   - Each node pod watches all EndpointSlices, so the total CPU grows with hosts times endpoint changes. Hosts whose pods need no Services
//     avoid that with "cluster.network: off".
//   - Each node pod watches the Leases of its pool and those that record pod CIDRs. The API server checks every Node heartbeat against the
//     latter watches, and sends each change of a slot to all node pods.
//   - In a pool that has only a node port and no endpoint, each node pod watches the ordinary Nodes.
//   - A new Node, or a replaced node pod, makes each node pod recompute its Services.
//   - In a cluster whose Nodes have no pod CIDRs, each of its pods is a route on each host.
//
// # A large cluster
//
// -cluster-pods takes a list of pod counts. Each count runs in a new cluster whose Nodes have pod CIDRs, and in one whose Nodes have none.
// -pod-cidrs selects one of the two.
//
// Helm installs the chart with its defaults on one real kubelet, whose kube-proxy is in nftables mode. Three hosts with containerd join
// through a load balancer. Each runs one idle pod under a NetworkPolicy whose peers are all pods. The controller manager and the scheduler
// then stop, and the population is written to etcd. Nothing in it runs, and its Nodes renew no Leases. No watch is compressed.
//
//   - For every 300 pods of 7.8 kB, there are a namespace, 10 Nodes, 5 NetworkPolicies, and 30 Services with a ClusterIP and 10 endpoints.
//   - Five pods per second are replaced, none of them on a host. A replacement is seven writes of pods, one per second: the new pod is
//     created, bound, running and ready, and the old one terminating, stopped and removed. Four of them also change the EndpointSlice.
//   - Each Node reports its status every 5 minutes.
//
// The failover controller, which serves the shared watch, restarts before the churn begins. Each node process restarts during the churn,
// and its host's pod sends a request to a Service every 200 ms. A restart lasts from the new process's start to the first response, so it
// excludes the kubelet's delay. Two windows of length -window follow:
//
//   - The first has all results but one. Bytes from the API server are the TCP payload that a process's sockets receive. CPU includes child
//     processes, such as kube-proxy's nft. The working set is that of the container's cgroup, which is not charged for the binary. Rates are
//     means over the three hosts, and memory is the highest of them. The link's bytes are those of the host's interface, with all headers.
//   - The second has only one node process. The decrease of the failover controller's CPU is what two further nodes cost it.
//
// -tombolo and -chart select another release, whose kubectl-tombolo must be in the same directory.
// -profiles saves CPU and heap profiles of the first window, from a binary like this one:
//
//	CGO_ENABLED=0 go build -tags=profiling -o /tmp/profiling/ ./cmd/tombolo ./cmd/kubectl-tombolo
//
// # Operations
//
// -operations installs the chart without the gateway, for -hosts hosts on the fake runtime. Helm, kubectl, the plugin, the control plane
// and "tombolo host" are real, so the StatefulSet controller does the rollout, with the chart's strategy.
//
// The kubelet is simulated. It runs each pod as a process with the pod's arguments, environment and ServiceAccount. It runs the readiness
// probe at its period until that first passes, and no liveness probe. A pod needs no sandbox and no image pull, and has no memory limit. A
// round-robin balancer stands in for the pool's Service.
//
// The control plane has a cgroup with a high CPU weight. The pods and the hosts have GOMAXPROCS=1. They and the commands run with
// SCHED_BATCH and a timer slack of 5 ms.
//
// A join lasts until each Node is Ready and serves its kubelet API. The upgrade changes the image's tag but not the binary, so no host is
// upgraded. The CPU times and requests include the fleet's background load, which the operation "Nothing" shows. They omit the controller
// manager, the scheduler, the fake runtimes and "tombolo host join". On a small machine, the CPU time bounds the duration.
package main
