// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package fileset atomically updates the files in a directory, so that a reader sees either all old or all new content. It uses
// the layout of the kubelet's AtomicWriter, which applications that watch their volumes rely on:
//
//	..2026_01_02_15_04_05.1234567890/   one complete version of the files
//	..data -> ..2026_01_02_15_04_05.1234567890
//	name -> ..data/name                 for the first element of each path
//
// A version is written in full and synced before a rename switches ..data to it. A crash or power loss at any other point leaves
// at most garbage, which the next Write removes.
//
// The package works only under the os.Root it is given. It mounts nothing and must not depend on the purpose of the files.
//
// # Concurrency
//
// A Writer is safe for concurrent use, but the caller must serialize calls for the same directory.
package fileset
