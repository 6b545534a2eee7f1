// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package images assembles the container images for tests and demos from local binaries, and writes them as one OCI archive that containerd
// can import. It needs no registry or image builder.
//
// The images carry the names of the originals they stand for, so manifests and Kubernetes' own tests work unchanged:
//
//   - pause: upstream's own pause program, from scratch, run as its user 65535;
//   - busybox: Debian's static busybox with a link for each applet;
//   - agnhost: Kubernetes' test server on a busybox userland.
//
// For Kubernetes' own suite there is a larger set, and a [Registry] that serves an archive to those tests that pull.
// [PluginArchive] has the images of device plugins, CSI drivers and CSI sidecars, some of which are stand-ins.
//
// The output is reproducible: files are sorted, timestamps are fixed, and the binaries are the only input from the machine.
//
// # Concurrency
//
// The functions share no state, and Registry documents its own concurrency rules. Several processes may call Archive concurrently with one
// cache directory.
package images
