// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package durability keeps containerd's state usable after a power cut, also on a host that then boots offline.
//
// # Pulls
//
// containerd commits a layer to its database before the layer's files are on the disk. After a power cut, the layer has empty files,
// and every later pull reuses it (https://github.com/containerd/containerd/issues/5854). The option image_pull_with_sync_fs does not
// exist in every supported version, and Tombolo does not change containerd's configuration.
//
// A [Guard] therefore runs each pull under a containerd lease of its own, to which containerd adds every blob and layer that the pull
// uses. After the pull, the Guard syncs the image filesystem and deletes the lease. No container is created from the image before that
// sync. A RunPodSandbox call is a pull too, unless the sandbox image is known to be present.
//
// A lease of an earlier boot marks an interrupted pull. Before the first call that uses an image, the Guard removes the images that
// the pull added, moves the pulled tag back to its previous image, and deletes the lease. containerd's garbage collector then removes
// the layers and blobs that no other image uses. A lease of the current boot needs only the sync, because the page cache is intact.
// The rollback spares an image that the owner has pinned, but not a sandbox image that containerd has pinned as part of the pull.
//
// An orderly stop syncs and deletes the open leases, so that a later boot rolls nothing back. A lease stays only if that takes longer than
// stopTimeout, or if the connection holder still needs it for a sandbox start that is downloading nothing.
//
// The lease's labels are a stored format, with the version 1. An earlier release ignores the lease.
//
// # The sandbox image
//
// containerd pulls its sandbox (pause) image only when a sandbox needs it, and most upgrades of containerd change the image's name.
// containerd 1.x reports that name, so the Guard pulls the image ahead of time. containerd 2.x names it only in the error of a failed
// pull. If either pull fails, the Guard tags the image of the last sandbox with the new name, and retries the pull every
// pullRetryPeriod. [PinningClient] keeps the sandbox image from Tombolo's image garbage collection.
//
// # CNI results
//
// libcni does not sync the result that it caches for a sandbox, and its older versions fail every teardown on an empty one
// (https://github.com/containerd/containerd/issues/8197). After a failed teardown of a Tombolo pod's sandbox or of the test sandbox, the
// Guard removes the damaged results of that sandbox and repeats the call.
//
// # Limits
//
// A runtime without containerd's own API gets only the repair of CNI results. The Guard does not sync an image filesystem that it
// cannot open, or one that depends on a server, because that sync can hang.
//
// # Concurrency
//
// A Guard is safe for concurrent use. Only the process that has locked the root directory may use one.
package durability
