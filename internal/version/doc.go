// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package version holds the version that this tree is released as, and documents the version skew between releases and the rarer steps of
// upgrades and rollbacks. It imports only the standard library.
//
// The file VERSION is the only source. After changing it, update the chart, the Dockerfile, the docs and the generated files:
//
//	go test ./internal/version -update
//	go test ./test/chart -update
//
// # Version skew
//
// Comments elsewhere say "an older host" or the like. The lists below name the last release to which each such contract applies, and start
// each entry with the package that handles it. A package's path omits internal, internal/feature and internal/protocol. An entry does not
// apply to the releases before its feature existed. docs/compatibility.md has the promises, and each package describes its stored formats.
//
// Up to release 0.6:
//
//   - diagnostics: A node's status lacks NFSClientID and Pods.NotReady.
//   - hostd/status: A host process reports neither its addresses nor the pods' problems.
//   - network/host: A host's offline engine applies the checkpoint's pod prefixes, which may be an hour old, also if the host has newer ones.
//   - nfs/pb: A host lacks Inspect.
//   - offline/host: A host saves its state every minute, and ignores the field margin and the file .heartbeat.
//   - pool/announce, pool/host: A host lacks SetNodePorts, and drops nodePorts from link/endpoints.json.
//   - protection, upgrade/node: A node neither annotates its pod nor postpones an upgrade, and ignores tombolo.dev/host-upgrade-postponed.
//   - streaming: If either end runs such a release, exec, attach and port-forward end with the link's TCP connection.
//
// Up to release 0.5:
//
//   - cmd/kubectl-tombolo: The chart does not set tombolo.dev/platform on a pool's Secret.
//   - network/router: A host's nftables table lacks the chain only-local. A newer host replaces that table, unless the owner's CNI
//     provides the pod network.
//   - pool/store: The chart does not set tombolo.dev/pool-join-flags on a pool's Secret.
//
// Up to release 0.4:
//
//   - autoscale: The autoscaler drops a machine's protection and verification from its record.
//   - batch/batchpb: A host does not accept CreateContainer in a batch, and leaves can_start unset.
//   - diagnostics: A node's status lacks Network.
//   - failover/node: A reverse:// host cannot look for a successor. A node without API access closes the main connection to a host of 0.4
//     periodically, and keeps the connection to an earlier one, whose flows would not survive.
//   - host/hostpb, lifecycle/volume: A host ignores a local volume's alias, and knows the mount only by the name of the pod's volume.
//     Velero's file system backup of local volumes therefore needs a newer node and host, and older pods must be recreated.
//   - imagemirror/pb: A host ignores InspectRequest.registry, and never sets the fields about a registry.
//   - pool/drain: A Node lacks the annotation tombolo.dev/defer-daemons-until.
//   - pool/store: A slot's Lease lacks pool-revision and pool-witnessed, and a pod does not change an existing pool-revision.
//   - upgrade/host: A host ignores the probation's bootID, and crash.log.
//   - upgrade/node: A host reports only text as the reason of a failure. A node keeps a turn in the phase suspect, and counts it toward the
//     limit until it expires.
//
// Up to release 0.3:
//
//   - autoscale: The autoscaler cancels the phase draining, writes no inventory.Status, and has no RBAC permission for the optional
//     watches. It uses other EC2 tag keys, so aws.sh sets and finds those of both 0.3 and 0.4.
//   - hostd/install: A containerd instance reads /etc/containerd/certs.d directly, and keeps that config_path after an upgrade. It pulls
//     directly from every registry that has an entry there, never through the cluster.
//   - hostd/install, link/join: A pool rejects the inspection of a token, which may have only one use.
//   - hostid: A host does not describe its machine, and a node ignores the ALPN entry tombolo-machine/1/... that carries the description.
//     Cloned machines therefore displace each other while the host or the node runs such a release.
//   - link/reverse, rejection: Neither end knows rejection codes. A host takes a code for a part of the reason, and recognizes an expired
//     certificate by the end of the greeting. Both ends identify a revoked certificate by the text.
//   - pool/download: A join line lacks the header Tombolo-Download, and so requests the script without a proof.
//   - pool/host, rootdir: A host neither writes nor reads link/machine.json and link/endpoints.json, and drops unknown fields from its
//     Record. It uses only the address that it joined.
//   - imagemirror: A host stores no registry mirror entries.
//   - pool/host: A pool renews an expired certificate only if it is persistent.
//   - pool/node: A pod has no RBAC permission to find the volumes that are bound to a slot.
//   - pool/store: A command deletes a token without the key deleted-ID, and leaves at most an entry in Releases.Tokens. Every process drops
//     unknown fields when it rewrites the releases.
//   - pool/store: The chart does not set tombolo.dev/pool-size, tombolo.dev/pool-autoscaled and tombolo.dev/release. A pod keeps but
//     ignores pool-volume, pool-reuse, pool-awaited and all later annotations of a slot's Lease.
//   - tunnel: If either end runs such a release, the pods' connections are reset when the link's TCP connection is replaced.
//   - upgrade/host, upgrade/pb: A host ignores probation.json and partial-SHA256, and leaves process_id and partial unset. An interrupted
//     transfer starts over if either end runs such a release.
//   - upgrade/node: A node knows neither the ConfigMap nor the field until. It ignores the phases soaking, healthy and unhealthy, apart
//     from their expiry, and would count a turn with a late expiry toward the limit.
//
// Up to release 0.2:
//
//   - autoscale, hostd/install, pool/download: The autoscaler's state, /etc/tombolo/install.json and join lines do not exist.
//   - joinproto: A pool would ignore a requested provider ID, so such a request omits Pools, and the pool rejects it.
//   - liveness: Either end closes a silent connection after 15 s.
//   - network/node: A host takes only the full state, not a difference.
//   - pool/node: A pod's RBAC permissions allow no watch, so a newer pod that has them reads the API on demand.
//   - pool/node, pool/store: The Secret lacks the key releases. A pod records no release, and a command marks only the Lease. A pod writes
//     neither pool-absent nor pool-recorder, and changes only pool-address.
//   - pool/store: A pod rejects a token with the field limit, and would register a Node without a claim's labels. A claim's ID lacks the
//     token's ID.
//   - rootdir: The root directory lacks site-addresses and network-lists.json.
//
// In release 0.1:
//
//   - host/policy: A node does not identify the probed pod, so its probes can reach any Tombolo pod on the host.
//   - joinproto, link/join: A node rejects unknown fields in join messages and in ledger.json. A pool rejects a host of this release.
//   - hostd/service, network/node, plugins, pool/store: None of the stored formats of these packages exists.
//   - rootdir: The root directory has only pods, images, leader and link, without the CSI entries, a pod's checkpoint and link/pool.json.
//
// # Upgrading from 0.5
//
// Release 0.5 requested 5m and 48Mi for a slot, 50m and 96Mi for a named node, 20m and 48Mi for a gateway, 5m and 32Mi for the failover
// controller, 10m and 32Mi for the approver and the autoscaler's init container, and nothing for a helm test pod. Existing pods keep
// these requests without a PriorityClass, where a ResourceQuota or a LimitRange would reject the larger ones, or where a large pool's
// increase may exceed a quarter of the nodes that accept it.
//
// Patches that kept kube-proxy and the CNI's DaemonSet off the hosts can be removed.
//
// # Upgrading from 0.2
//
// docs/upgrade.md has the procedure and the main steps. This section and the following ones list all steps for their releases.
//
//   - Let the installer create ValidatingAdmissionPolicies and their bindings, and list Leases in the Helm release's namespace.
//   - With rbac.create=false, grant a pool watch on its Secret and on Leases, and get on its Service.
//   - For the cluster network, check that the hosts' kernels have CONFIG_IP_MULTIPLE_TABLES and CONFIG_NF_CONNTRACK_MARK.
//   - If a host's own CNI overlaps --pod-network-pool, change the pool, or the node rejects the pod IPs. With --cluster-network=on, that
//     CNI must not overlap the pod CIDRs of other nodes either.
//   - In a pool, list the CSI topology keys that are not allowed by default in nodeDefaults.allowedTopologyKeys.
//   - Use NetworkPolicy if pods must not reach all ports of a headless Service's pods, the kubelet API, or load balancer addresses and
//     external IPs. In a host policy, add the private ones to allow.network.capturedCIDRs, or the Node gets the event ClusterNetworkFailed.
//   - Check that your PodDisruptionBudgets allow for an unreachable host's pods becoming not ready, also with offline operation.
//   - Check your traffic against the lower flow limits, and the hosts' firewalls against the rules that Tombolo adds.
//   - In scripts, free a slot with kubectl tombolo token revoke, not by editing its Lease. In log queries, replace engine=standby with
//     engine=offline.
//   - Finish a pool's upgrade before you restore or shrink it, and before you use --provider-id, --uses or --labels, which pods of 0.2
//     reject. If such a pod released a host that returns later, run tombolo host leave on that host. A host that joined through such a pod
//     and lost its claim can be revoked only by name.
//
// # Upgrading from 0.1
//
//   - Check the pods that mount a host path at or below /var/lib/kubelet, which is mapped to the host's root directory, so that CSI drivers
//     and device plugins register with the node. --plugins=false turns this off.
//   - Check that no Node has DiskPressure, or the node evicts pods. --eviction-hard sets the thresholds, and "" disables eviction.
//   - Pin the images that you imported, because disk pressure removes all unused images from a host without a policy.
//   - With the cluster network, decide whether the node may open a peer port and all NodePorts. If not, set --peer-port=-1 and
//     --node-ports=false (chart: cluster.peerPort, cluster.nodePorts).
//   - Review your pods' tolerations, because an outage of many hosts does not pause evictions.
//   - Remove unwanted YAML documents from static pod manifests, because all of them run.
//   - Check known_hosts for wildcards and names without a port, which match every port.
//   - Reinstall the systemd unit. SystemOOM events need its CAP_SYSLOG, and offline operation its adjtimex.
//   - When you replace the binary, add the keys that your pods need to the host policy, which 0.1 rejects: hostPorts for a hostPort without
//     hostNetwork; hostNamespaces: [network] for a probe or hook whose host is not an address of its pod; unconfinedAppArmor for AppArmor
//     Unconfined; seLinuxTypes for other SELinux types than the container types; privileged for an SELinux user or role, or instead of the
//     last two keys; and unsafeSysctls. Without them, running pods continue, but a denied container or sandbox is not created again, and
//     denied probes and hooks do not run.
//   - Remove a second YAML document, unknown capabilities, and keys that differ only by case from the policy, or the host does not start.
//
// # Rolling back to 0.2
//
//   - Release 0.2 has no releaseAfter: never, so a persistent pool releases its absent sites, which remove their pods when they return.
//     Roll back only while all sites are connected, and set a releaseAfter above their longest outage.
//   - Release 0.2 has no wss://. Give the pool a HOST:PORT address, and repeat tombolo host join --install-service with it, which keeps the
//     slot. Remove the chart values endpoint, ingress and httpRoute.
//   - Withdraw --site-cidr and restart the host's process first, because 0.2 does not remove the VXLAN interface and its tables.
//   - Remove --allowed-host-cidrs, --allowed-csi-drivers, --allowed-topology-keys, --link-timeout, --egress-cidrs, --host-network-inbound,
//     --host-node-ports, --allow-upgrades and --upgrade-timeout, and the policy keys allow.network.hostInbound and allow.network.nodePorts.
//   - Run nft delete table inet tombolo-ports on a host that has this table. host reset of 0.2 also leaves .tombolo.upgrade/ beside the
//     binary, and moved ip rules until a reboot.
//   - With tombolo-containerd.service, pass --containerd /run/tombolo-containerd/containerd.sock to host join, leave, reset and status.
//   - The tokens' labels disappear from the Nodes, and join lines fail, although their tokens stay valid. A deleted Node from which you had
//     removed a configured taint returns only after its node pod restarts.
//
// # Rolling back to 0.1
//
// Release 0.1 has no pools, pod network, offline operation or plugins.
//
//   - Delete the pods that use CSI volumes, claims or device plugins. Release 0.1 neither unpublishes nor unprepares, and would delete what
//     a driver keeps in a pod's directory without a mount. Remove the device plugins too, and wait 5 minutes until the capacity of their
//     resources is 0.
//   - Stop tombolo host and run tombolo host offline clear, or the checkpoint stays in place with its Secrets.
//   - Reset a host with the built-in pod network, and give it a CNI configuration.
//   - Remove the network and offline settings. From the host policy, remove network, nodeLogs, plugins, cdiDevices, hostPorts,
//     unconfinedAppArmor, seLinuxTypes and unsafeSysctls.
//   - Run kubectl annotate node NODE tombolo.dev/peer-, or gateways and other nodes keep dialing that address.
package version
