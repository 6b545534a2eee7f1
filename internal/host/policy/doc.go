// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package policy implements the host policy, with which a host's administrator restricts what pods may do on that host.
//
// The policy checks CRI and volume requests as they arrive at the host. The node that sends them is untrusted, so no decision
// relies on a pod's spec or on what its labels claim. This package inspects only requests and the filesystem; it must not depend on links,
// runtimes or the Kubernetes API.
//
// # The file
//
// A policy is one YAML document. An unknown or repeated key (also in another case, such as readOnly and readonly), an unknown capability or
// an invalid value is an error, which names the first 20 problems.
//
// The file is read at startup. With ssh://, the node process starts the host process, and with unix://, it enforces the policy itself. On
// those links, a change therefore takes effect when the node process restarts.
//
// # What every policy denies
//
//   - Checkpoints, CRI mount options and containerd.io/ labels.
//   - The NFS mount options addr, mountaddr and mounthost, which name another server.
//   - Pod logs outside --pod-logs-dir, and mounts of the host's root directory other than the parts that the host created for pods and
//     those that plugins need.
//   - A cgroup parent outside Tombolo's cgroup (/tombolo or tombolo.slice).
//   - A seccomp profile that is neither in seccomp/ under the root directory nor in a pod directory.
//   - Image removal by the node. The host collects unused images itself, and only at its own thresholds.
//   - containerd's verbose status, which can contain registry credentials.
//   - Plugin sockets outside plugins, plugins_registry, device-plugins and pod-resources. The host relays only the calls that a kubelet
//     makes, and chooses their paths.
//
// For a probe or hook that is confined to its pod, the host resolves a name in the host field once, and connects to the result only if that
// is an address of the pod. The request keeps the name in its Host header, but has no TLS server name. A redirect is followed only to the
// same address.
//
// # Events
//
// A denial appears in the kubelet's event for the step that it fails: FailedCreatePodSandBox for the pod, FailedMount for a volume, and
// Failed for a container or a subPath, which then waits with CreateContainerError or CreateContainerConfigError. A denied probe is reported
// as Unhealthy, but the container keeps running and keeps its readiness. After FailedPostStartHook the container is stopped, and after
// FailedPreStopHook termination continues.
//
// A denied probe neither succeeds nor fails, so a new container with a denied startup or readiness probe does not become ready. A denied
// hook counts as failed.
//
// # What no policy checks
//
// Each item names parts of a request, and what the node can do with them.
//
//   - User, groups, allowPrivilegeEscalation, user namespace and mount ID mappings: run a container as any user, including root, with the
//     runtime's default capabilities.
//   - Seccomp Unconfined, the content of a seccomp profile: run a container without a system call filter, which is the Kubernetes default.
//   - AppArmor Localhost, SELinux level: choose any profile that is loaded on the host, even a permissive one, and any level.
//   - Resources, their updates, oom_score_adj, the absence of a cgroup parent: use all CPU, memory, PIDs and disk space of the host.
//   - Runtime handler: use every runtime that containerd's configuration defines.
//   - Annotations, pod name and labels: pass values to the CNI plugins, NRI plugins, snapshotters and runtimes that are configured to read
//     them.
//   - Command, environment, hostname, DNS, stop signal, TTY, container paths, an isolated network, Windows settings: affect only the pod
//     itself.
//   - PullImage, image volumes: use any image on the host, move a tag by pulling it, and make containerd contact any registry address,
//     including the host's loopback interface. The host's image garbage collection can remove unused images that Tombolo did not pull.
//   - Lists, events, stats, metrics, ImageStatus, ImageFsInfo, Version, Status, RuntimeConfig: read the names, labels, annotations, state
//     and usage of all containers and images, including those that Tombolo did not create.
//   - Exec, attach, port-forward, start, stop and removal: control every Tombolo pod, including one that started under a more permissive
//     policy.
//   - UpdateRuntimeConfig: set the pod CIDR of containerd's CNI conf_template, if one is configured.
//   - Image credential providers, if the host has any: pull the images that the host's own credentials can read.
//   - The node's --resolv-conf: read the resolver directives, such as nameserver lines, of any file on the host.
//
// # Guarantees
//
//   - A node cannot exec into, stop or add to containers and sandboxes that Tombolo did not create, such as those of a kubelet on the same
//     containerd. It can read and delete their logs if these are in --pod-logs-dir.
//   - A path cannot be swapped after the check (TOCTOU). The host resolves symlinks, checks the result, and bind-mounts it under
//     volume-hostpaths in the pod directory, where no pod can rename it. If the path is replaced by a symlink in between, the container is
//     denied. This requires Linux 5.12 or later.
//
// # The network
//
// Removing network.installCNI does not uninstall the pod network. Captured CIDRs, host routes and NodePorts are kernel state, so a stricter
// policy removes them only when a node or the offline engine next configures the host. The NetworkPolicy filter needs no field, because it
// only restricts pods.
//
// Pods reach the kubelet API at status.hostIP only if network.capturedCIDRs contains that address.
//
// # Concurrency
//
// A Policy is immutable and safe for concurrent use.
package policy
