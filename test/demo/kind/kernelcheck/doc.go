// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command kernelcheck fails if the kernel lacks a module that the demo's network needs. The demo runs it in a privileged container,
// because the engine's kernel may be that of a VM. It uses the host's own probes, and builds in a fraction of the host's time.
package main
