// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package version holds the version that this tree is released as, and documents the version skew between releases and the corner cases of
// upgrades and rollbacks. CHANGELOG.md has the operator's steps. It imports only the standard library.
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
// Up to release 0.10:
//
//   - autoscale, pool/node: A pod writes no pool-overdue, so a newer autoscaler deletes an absent machine only after its pods are evicted.
//     That autoscaler records every absent machine as protected, which keeps such a pod from releasing it. An autoscaler ignores
//     pool-overdue, writes no pool-machine, and releases a failed machine before it deletes it.
//   - autoscale/selfshutdown, pool/host: A host lacks SetProtection and ignores link/protection.json, so its machine powers off although
//     it is protected. A timer spares the protected machine of a newer host, except while "tombolo host status" fails.
//
// Up to release 0.9:
//
//   - autoscale: The autoscaler of a pool that is put back deletes the earlier machines that do not reconnect. It also stores the field
//     unverified in a machine's record, which a newer one drops.
//   - autoscale: The autoscaler drops the pause's field observed, so its downtime counts toward the limit of the pause.
//   - autoscale: An uninstall's request lacks the field job. The autoscaler drops it, and records no event on a Pending pod meanwhile.
//   - autoscale/selfshutdown: The timer starts from bootcmd, and also counts while the link of a running host is Unknown. A host that has
//     lost its slot reports Unknown, for which a newer timer does not count.
//   - clock: A node reports container times by the host's clock, and its status lacks clockOffsetSeconds. A newer node keeps those times.
//     A host's offline engine records its own clock's, which a newer node converts only if they are impossible.
//   - diagnostics, host/hostpb: A node's status lacks the congestion control of both ends. A host leaves congestion_control unset, so a
//     newer node reports only its own.
//   - batch/batchpb: A host accepts no ListPodSandbox in a batch, and sends no termination messages, so a newer node makes separate calls.
//   - hostd/durability: A host starts an interrupted download again. It deletes the downloads that a newer host has kept, and logs a
//     rollback for each. A host before 0.7 ignores their leases, so the data stays until a newer host runs.
//   - konnectivity: A node starts Konnectivity's agent, also one that a newer node has substituted. A newer node leaves it running.
//   - network: A host ignores Cluster.dns_aliases, so the node warns of each alias that a pod uses. A node sends none, and its status
//     lacks DNSProblems. It does not detect the cluster domain, so the pods' FQDNs need --cluster-domain.
//   - network/host/dnsproxy: A host forwards the names of a search list one at a time. A newer host prefetches them with any node.
//   - network/router: Outside a site, a host reserves no addresses, and removes site-addresses. Its pods can swap addresses in a reboot,
//     with a node of any release. A newer host reserves those of the running pods when its network is first configured.
//   - network/host: A host's own routes to the cluster omit IPv6.
//   - podrules: A node and an offline engine order all pods' IPs by the host's, whatever the cluster's first IP family and the pods' status.
//     A newer node does the same for the new pods of a host whose Facts lack IPv6Loopback.
//   - prepull: A host lacks SpareImages, so its image garbage collection may remove an image for which a pod has waited. A node ignores
//     the annotation and the condition, and terminates a waiting pod with a grace period of at most 10 s.
//   - offline/host: A host ignores the stopwatch's field rebooted, and counts a forward step of its clock as time offline.
//   - link: A pool's host rejects the pool, and an ingress, once its own clock has passed the end of their certificates.
//   - link/join: A node reports every certificate that its store does not list as revoked. It creates a store with the certificates null,
//     which a newer node takes for a revocation if a backup from before the first join is restored.
//   - pool/host: A host removes its pods when its certificate's file is missing, and so finishes a leave that was killed.
//   - pool/node: A pod does not extend the CA, and ignores the next CA, so a rotation waits for its replacement.
//   - pool/rotation: A host names no CA in its ClientHello. It does not move, and cannot join with a token of the next CA before the
//     rotation has finished. A plugin and an autoscaler create tokens of the old CA.
//
// Up to release 0.8:
//
//   - autoscale, pool/node: The autoscaler writes no pool-protection, so a newer pod leaves the release of its absent hosts to it. A pod
//     ignores that annotation, and keeps a slot only for its Node's annotation or for a volume that names its Node.
//   - failover/node, network, offline: If either end runs such a release, no tunnel opens before the hand-back. A host lacks InspectPods,
//     ignores cannot_resume, and rejects FindSuccessor until then. A node changes its peer key in each hand-back.
//   - pool/joinscript, cmd/tombolo: The script does not set TOMBOLO_POOL_JOIN_FLAGS, and host install ignores it, so the profile's flags
//     override an earlier installation. A command omits a flag of the pool that the user repeats, so a newer pool takes it for its own.
//   - provider/nodestatus: A node keeps pods away with zero allocatable pods, and not with DiskPressure and a label.
//   - hostd/watchdog, upgrade/node: A host omits the runtime condition of a test sandbox that has passed, so the node relies on its version.
//   - pool/store: A pod does not write pool-unready, so a successor that starts slowly waits for a Node that was already not Ready.
//   - upgrade/node: A node ignores the fields blocked and unexplained of an upgrade lock, and drops them when it writes the Lease.
//
// Up to release 0.7:
//
//   - diagnostics: A node's status lacks Testing, and Network's Failed, Disabled and Warnings. A node sets neither PodStartBlocked nor
//     ClusterNetworkUnavailable, and ignores the runtime conditions that a host adds.
//   - hostd/poweroff: If either end runs such a release, a pod that fails through a shutdown's default steps lacks DisruptionTarget.
//   - hostd/reset, hostd/watchdog, upgrade/node: A host runs no test sandbox, and does not remove one that a killed newer host has left.
//   - provider/nodestatus: A node reports Ready as False throughout an outage of its link. The plugin takes Unknown for a stopped node.
//   - streaming: If either end runs such a release, a followed log ends with the link's TCP connection. A host ignores DialRequest.log.
//   - network: A node refuses the kubelet port at a Node's address. If either end runs such a release, a host has no route of its own to a
//     Tombolo node's address, unless that lies in a captured pod CIDR.
//   - statspb: A host leaves a container's details unset, so the node omits their series.
//
// Up to release 0.6:
//
//   - diagnostics: A node's status lacks NFSClientID and Pods.NotReady.
//   - hostd/status: A host process reports neither its addresses nor the pods' problems.
//   - network/host: A host's offline engine applies the checkpoint's pod prefixes, which may be an hour old, also if the host has newer ones.
//   - network/router: A host's nftables table lacks a revision chain. A newer host replaces that table.
//   - nfs/pb: A host lacks Inspect.
//   - offline/host: A host saves its state every minute, and ignores the field margin and the file .heartbeat.
//   - pool/announce, pool/host: A host lacks SetNodePorts, and drops nodePorts from link/endpoints.json.
//   - protection, upgrade/node: A node neither annotates its pod nor postpones an upgrade, and ignores tombolo.dev/host-upgrade-postponed.
//   - streaming: If either end runs such a release, exec, attach and port-forward end with the link's TCP connection.
//
// Up to release 0.5:
//
//   - cmd/kubectl-tombolo: The chart does not set tombolo.dev/platform on a pool's Secret.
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
//   - upgrade/node: A host reports only text as the reason of a failure. A node keeps a lock in the phase suspect, and counts it toward the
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
//     from their expiry, and would count a lock with a late expiry toward the limit.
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
// controller, 10m and 32Mi for the approver and the autoscaler's init container, and nothing for a helm test pod. An upgrade never
// raises the requests of a workload that still has these.
//
// Patches that kept kube-proxy and the CNI's DaemonSet off the hosts can be removed.
//
// # Upgrading from 0.2
//
//   - A pool needs watch on its Secret and on Leases, and get on its Service.
//   - The cluster network needs CONFIG_IP_MULTIPLE_TABLES and CONFIG_NF_CONNTRACK_MARK in the host's kernel.
//   - The node rejects the pod IPs of a host's own CNI that overlaps --pod-network-pool. The pod CIDRs of other nodes matter only with
//     --cluster-network=on.
//   - A private load balancer address or external IP that a host policy does not list causes the event ClusterNetworkFailed.
//   - The logs have engine=offline instead of engine=standby.
//   - If a pod of 0.2 released a host that returns later, that host needs tombolo host leave. A host that joined through such a pod and
//     lost its claim can be revoked only by name.
//
// # Upgrading from 0.1
//
//   - --plugins=false turns off the mapping of /var/lib/kubelet, and --eviction-hard="" turns off eviction.
//   - SystemOOM events need the newer systemd unit's CAP_SYSLOG, and offline operation its adjtimex.
//   - A host policy needs more keys: hostPorts for a hostPort without hostNetwork; hostNamespaces: [network] for a probe or hook whose host
//     is not an address of its pod; unconfinedAppArmor for AppArmor Unconfined; seLinuxTypes for other SELinux types than the container
//     types; privileged for an SELinux user or role, or instead of the last two keys; and unsafeSysctls. Without them, running pods
//     continue, but a denied container or sandbox is not created again, and denied probes and hooks do not run.
//   - A host does not start if its policy has a second YAML document, unknown capabilities, or keys that differ only by case.
//
// # Rolling back to 0.2
//
//   - Release 0.2 rejects --allowed-host-cidrs, --allowed-csi-drivers, --allowed-topology-keys, --link-timeout, --egress-cidrs,
//     --host-network-inbound, --host-node-ports, --allow-upgrades and --upgrade-timeout, the policy keys allow.network.hostInbound and
//     allow.network.nodePorts, and the chart values endpoint, ingress and httpRoute.
//   - It does not remove a site's VXLAN interface and tables. Its host reset also leaves .tombolo.upgrade/ beside the binary, and moved ip
//     rules until a reboot.
//   - With tombolo-containerd.service, its host join, leave, reset and status need --containerd /run/tombolo-containerd/containerd.sock.
//   - The tokens' labels disappear from the Nodes, and join lines fail, although their tokens stay valid. A deleted Node from which a
//     configured taint had been removed returns only after its node pod restarts.
//
// # Rolling back to 0.1
//
//   - Release 0.1 has no pools, pod network, offline operation or plugins. It rejects their settings, and the policy keys network, nodeLogs,
//     plugins, cdiDevices, hostPorts, unconfinedAppArmor, seLinuxTypes and unsafeSysctls.
//   - It neither unpublishes nor unprepares, and would delete what a driver keeps in a pod's directory without a mount. The capacity of a
//     removed device plugin's resources must have reached 0 before the rollback.
//   - It keeps the Node's annotation tombolo.dev/peer, so gateways and other nodes would keep dialing that address.
package version
