// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host replaces the host's binary with one that the node sends, if the host's owner allows it.
//
// The installed binary changes in one rename, and only after the node has confirmed the new one, the candidate. Until then, a
// restart or a power cut simply starts the installed binary. The main process keeps its PID, so systemd sees no restart:
//
//	installed binary   receives the candidate, runs its check, stops serving and executes itself as the supervisor
//	supervisor         runs the candidate as a child process until that exits or the trial times out
//	  candidate        serves the node; on Confirm, it renames itself to the installed binary and exits
//	supervisor         records a failure unless the candidate is installed, and executes the installed binary
//
// For a day after the confirmation, the installed binary is on probation. It records each start and each orderly stop, and a start that
// finds a crash loop installs the previous binary again. It records the failure as a failed trial does, so that every release with host
// upgrades then rejects the binary. A crash before the flags are parsed is not counted, but the check and the trial have passed that code.
//
// An interrupted upload leaves a partial binary, which the next upload of the same binary continues.
//
// Each exec closes the file descriptors as an exit does, which is what the connection holder waits for.
//
// Before the trial, the candidate and the running binary each check the flags, the config file, the policy, the certificates and the
// credential providers. The CNI plugin is a copy of the running binary, also during a trial, and is replaced when the host next
// configures the network. The DNS fallback follows at the next repair.
//
// A process that ends with its boot, or exits because of a full disk, has not crashed. A kill or an error at the start counts as a
// crash, but the failure's reason then differs, and the node tries the binary again. The host reverts only if the previous binary accepts
// the configuration.
//
// # Stored formats
//
// The supervisor and the candidate are different versions, so these are stored formats (docs/compatibility.md). All JSON has "version: 1".
//
//   - The variable TOMBOLO_UPGRADE_STEP has the new binary's role (check or trial) and the installed path. With another version, the check
//     fails.
//   - .tombolo.upgrade, beside the binary, has the candidate (tombolo), the replaced binary (previous) and the last failure (failure.json).
//     A record of another version is ignored.
//   - It also has a new binary's crashes (probation.json) and an interrupted upload (partial-SHA256). An older host ignores both. A record
//     of another version reverts nothing.
//   - An older host may read the probation, but ignore its bootID and the fatal error of the last process (crash.log).
//   - The node recognizes an inconclusive failure by the beginning of its reason, so a reason must keep its wording.
package host
