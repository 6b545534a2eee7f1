// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nvidia gives a host of the testbed NVIDIA's real Container Toolkit, and the image of NVIDIA's real device plugin. Both are
// pinned parts.
//
// The driver is a stand-in, in testdata. Its library reports one GPU for each device file that it can open, so a process sees only the
// GPUs that its container was given. Like the real library, it fails without /dev/nvidiactl. No GPU computes anything.
//
// The files are in mounts of the host's own namespace, so the machine that runs the tests does not change.
package nvidia
