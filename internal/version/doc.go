// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package version holds the version that this tree is released as, and documents the version skew between releases. It imports only the
// standard library.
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
//   - hostd/install: A containerd instance reads /etc/containerd/certs.d directly, and keeps that config_path after an upgrade.
//   - hostd/install, link/join: A pool rejects the inspection of a token, which may have only one use.
//   - hostid: A host does not describe its machine, and a node ignores the ALPN entry tombolo-machine/1/... that carries the description.
//   - link/reverse, rejection: Neither end knows rejection codes. A host takes a code for a part of the reason, and recognizes an expired
//     certificate by the end of the greeting. Both ends identify a revoked certificate by the text.
//   - pool/download: A join line lacks the header Tombolo-Download, and so requests the script without a proof.
//   - pool/host, rootdir: A host neither writes nor reads link/machine.json and link/endpoints.json, and drops unknown fields from its
//     Record.
//   - pool/host: A pool renews an expired certificate only if it is persistent.
//   - pool/node: A pod has no RBAC permission to find the volumes that are bound to a slot.
//   - pool/store: A command deletes a token without the key deleted-ID, and leaves at most an entry in Releases.Tokens. Every process drops
//     unknown fields when it rewrites the releases.
//   - pool/store: The chart does not set tombolo.dev/pool-size, tombolo.dev/pool-autoscaled and tombolo.dev/release. A pod keeps but
//     ignores pool-volume, pool-reuse, pool-awaited and all later annotations of a slot's Lease.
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
package version
