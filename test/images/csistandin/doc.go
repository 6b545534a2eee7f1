// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command csistandin stands in for the CSI programs whose sources the Go module proxy does not serve. Like busybox, it acts by
// the name it is called:
//
//   - hostpathplugin with --proxy-endpoint relays a socket to a driver that runs in the e2e suite's process;
//   - hostpathplugin without it is a CSI driver whose volumes are directories and loop devices;
//   - csi-provisioner creates and deletes the PersistentVolumes of claims;
//   - csi-attacher turns VolumeAttachments into controller calls.
//
// It implements only what Kubernetes' own tests use, and accepts the flags of their manifests. It has no snapshots, clones,
// capacity tracking or leader election. The driver logs every call with its secrets, because the tests read them from the log.
//
// # Concurrency
//
// The driver serves one call at a time. A sidecar reconciles in one goroutine. The relay has two goroutines per connection.
package main
