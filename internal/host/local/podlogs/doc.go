// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podlogs rotates the logs of running containers and maintains the symlinks through which log collectors find the logs of
// all containers. File names, sizes and periods are the kubelet's.
//
// An oversized log is renamed with a timestamp suffix, and the runtime opens a new file. A few rotated files are kept, compressed
// except for the newest, which a collector may still be reading. As with the kubelet, kubectl logs shows only the current file.
//
// The package relies only on the runtime's container list, so a host that is cut off from its node for days does not fill its
// disk. It must not depend on which pods are desired, and it does not remove the logs of deleted containers.
//
// # Concurrency
//
// Run must be called once. It blocks and does all work in the calling goroutine.
package podlogs
