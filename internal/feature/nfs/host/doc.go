// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host mounts NFS shares with the host's mount.nfs, within the host policy. Service is safe for concurrent use.
//
// The node is untrusted. The server, the path and the options are validated, and each is one argument of the helper.
//
// # A server that hangs
//
// Only the helper contacts the server, and it is killed after mountTimeout, when its pod is removed, and when this process exits. Whether
// a share is mounted is read from the mount table, never from the mount. Package local unmounts a share with the rest of the pod's
// directory. It removes the mount point with rmdir before any recursive removal, so a failed unmount cannot cost a file on the share.
//
// If files were written to the mount point while the share was not mounted, a deleted pod therefore stays Terminating until they are moved.
//
// # Differences from the kubelet
//
//   - The helper gets retry=0 unless the volume sets that option, so that the pod's event has the error at once. The pod worker retries.
//   - The option bg is dropped. With it, the helper reports success although nothing is mounted, and mounts the share at any later time.
//   - The options remount, bind, rbind and move are rejected, because they do not mount a share.
package host
