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
// # Concurrency
//
// Each process runs one subcommand, started by run. The first SIGINT or SIGTERM cancels the subcommand's context; a second one
// kills the process.
package main
