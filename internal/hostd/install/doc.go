// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package install turns a machine with systemd into a host, and back. It implements "tombolo host install" and "tombolo host uninstall".
//
// Every step is idempotent, and the Record is written before the first change that it describes, so a run that was killed is
// completed by the next one. The first join precedes all changes, so that a rejected token or a full pool leaves the machine as it was.
//
// Paths in this package are relative to service.System.Root, except for those of daemon.Machine.
package install
