// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nodestatus maintains the Node object. It computes the Node from the state of the host, drives virtual-kubelet's
// node.NodeController, which registers the Node and patches its status, and renews the node Lease.
//
// The package never deletes or cordons the Node.
//
// # While the link is down
//
// The Lease is still renewed, so the node controller leaves the conditions alone. Ready has the reason HostLinkDown and the host's
// address. Its status is False, and Unknown after the link timeout, so that the Node gets the taint unreachable like a vanished kubelet's.
// Kubernetes sets a pod's eviction time at the first NoExecute taint, and only an unlimited toleration cancels it. The pods' own
// tolerations can therefore keep the status False, or True until the timeout (lostLink.status).
//
// Taints apply to the whole Node, so one pod with different tolerationSeconds for the two taints can make the other pods' eviction earlier
// or later.
//
// # While pods cannot start
//
// A Node that has PodStartBlocked or HostOutdated, or is Ready without a link, reports DiskPressure with the reason PodsCannotStart. A node
// may not taint itself, but the node controller derives a NoSchedule taint from that condition. Every DaemonSet's pod tolerates the taint,
// so networking agents still roll out, and cluster-autoscaler counts the Node as unready. The label nodemeta.PodsCannotStart changes in
// the same patch, for the affinity of pods that tolerate all taints. Each alternative breaks something:
//
//   - NotReady evicts the running pods.
//   - Without allocatable pods, the scheduler cannot bind the agents, and cluster-autoscaler copies the zero into its template.
//   - NetworkUnavailable belongs to a cloud's route controller, which resets it. The pods on hosts often have to tolerate its taint.
//   - A cordon is indistinguishable from one that an administrator requests meanwhile, and would persist after a rollback.
//
// A pool's new machine uses the same condition, with the reason AwaitingDaemonSets and without the label, until its DaemonSets' pods are
// bound. The condition arrives no later than Ready, and the node controller adds a taint before it removes another, so there is no gap.
//
// # A new machine
//
// A machine is new if its Node is, or if that Node names another claim or system UUID. The Node then loses the labels that the former
// machine's CSI drivers have added, and is NotReady during the host's test sandbox. A restart of either process, or a reboot, does neither.
//
// # Errors and their remedies
//
//   - "missing node capacity for resources": the host cannot measure them. For ephemeral-storage, check the filesystem of Tombolo's state
//     directory on the host. --capacity can set the amounts instead.
//
// # Differences from the kubelet
//
//   - When no pod can start although the runtime reports no fault, the kubelet's Node keeps attracting pods. Tombolo's gets the conditions
//     PodStartBlocked and DiskPressure.
//   - When the API server is older than the node, the kubelet reports its own version. Tombolo reports the API server's version. The skew
//     policy forbids a newer kubelet.
//   - When no provider ID is configured, the kubelet leaves it empty. Tombolo registers with tombolo://NAME. Cloud controllers delete a
//     NotReady Node without one.
//   - When the host's resolv.conf has too many search domains, the kubelet records CheckLimitsForResolvConf at startup. Tombolo also
//     records it when the file changes. The file is already polled.
//   - The kubelet publishes the machine's hostname as an address. Tombolo omits it, because the API server would look for the kubelet API
//     on the host.
//   - When memory is reserved, the kubelet also limits the cgroup of all pods. Tombolo only evicts, because several nodes can share a host
//     and its cgroups.
//   - The kubelet counts active page cache as used memory. Tombolo uses the kernel's MemAvailable, also for kubectl top node, because
//     reclaimable cache is not memory pressure.
//
// # Concurrency
//
// Controller.Run owns the Node watch, the NodeController, the lease controller and the sync loop, and waits for all of them.
// Only the sync loop computes Nodes. virtual-kubelet's status callback takes no context, so one goroutine that is blocked in it
// may outlive Run for the duration of an API request.
package nodestatus
