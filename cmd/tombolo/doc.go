// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command tombolo turns a machine that runs only containerd into a Kubernetes node. The subcommand "node" registers the machine
// and runs its pods, and "host" runs next to containerd on that machine. "check" runs preflight checks, "pki" and "token" provide
// the mTLS certificates for the link, and "config" generates and validates config files.
//
// This package only converts flags to options, starts the components and prints. A file's name starts with its command, or with
// cli if the commands share it. The flags are the single list of settings, and package settings fills them from the environment
// and config files. See exitCodes for exit codes.
//
// # Differences from the kubelet
//
//   - When --node-ip or --cluster-dns contains an invalid address, the kubelet logs and skips it. Tombolo exits with an error. A typo must
//     not go unnoticed.
//   - When another flag makes a flag ineffective, as --cgroups-per-qos=false does --pod-max-pids, the kubelet ignores the flag. Tombolo
//     exits with an error, for the same reason.
//   - With --container-log-max-size=0, the kubelet rotates every log at every check. Tombolo exits with an error, because nearly all logs
//     would be lost.
//   - When --register-with-taints is repeated, the kubelet uses the last value. Tombolo uses all values. List flags accumulate.
//   - When --bootstrap-kubeconfig is set, and the file --kubeconfig does not exist, the kubelet writes that file. Tombolo stores the
//     certificate only in --cert-dir. The node needs no second file.
//   - When --node-ip is a dual-stack pair, with --rotate-server-certificates, the kubelet requests a certificate for both addresses.
//     Tombolo requests it for the first. The API server connects to the first.
//   - When --root-dir is relative, the kubelet resolves it. Tombolo exits with an error. The path may be on another machine.
//   - When log verbosity is 8 or higher, the kubelet logs API responses, including Secrets. Tombolo does not log them. Secrets must never
//     be logged.
//
// # Input limits
//
// A config file, host policy or seccomp profile may have 1 MiB, a link's certificate or key file 4 MiB, a static pod manifest 10 MiB per
// file or URL, and a known_hosts file 16 MiB. A larger file is rejected with an error. kubectl logs truncates a log record above 16 MiB,
// prints an error line, and continues.
//
// The size limits of config files and static pod manifests also apply to the text that YAML aliases expand to. An error lists the first 20
// unknown or duplicate keys of a config file, and at most 50 problems in all. Control characters appear as escape sequences.
//
// # Concurrency
//
// Each process runs one subcommand, started by run. The first SIGINT or SIGTERM cancels the subcommand's context; a second one
// kills the process.
package main
