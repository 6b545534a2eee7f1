// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package dormant suspends the DNS standby during package initialization, until its first query arrives.
//
// Initializing all packages of the binary takes about 8 MB of memory, and a standby gets no query while the host process runs. The
// host process binds the standby's sockets, so the kernel queues queries while the standby wakes up.
//
// Go initializes a package once its imports are initialized, in the order of import paths. This package therefore runs before the
// expensive ones as long as it imports only basic standard packages: not net, and no other module. Only the saving depends on that.
package dormant
