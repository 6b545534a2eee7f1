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
// Each exec closes the file descriptors as an exit does, which is what the connection holder waits for.
//
// The supervisor and the candidate are different versions, so the variable TOMBOLO_UPGRADE_STEP and the files are stored formats
// (docs/compatibility.md).
package host
