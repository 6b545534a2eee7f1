// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package volume sets up a pod's volumes on the host, keeps their contents current, and computes container mounts. It supports
// emptyDir, hostPath, configMap, secret, downwardAPI, projected, NFS and CSI volumes, and PVCs bound to a hostPath, local, NFS or
// CSI PV. Package admission rejects pods with other volume types.
//
// All file operations are delegated to the host. The caller drives the lifecycle: Prepare before creating containers, Refresh
// when a volume's source changes, and Cleanup after the last container has stopped. Volume contents are never retained or
// logged; a digest tracks whether the host has the current version.
//
// # Kubelet source
//
// This package follows these files in k8s.io/kubernetes:
//
//   - pkg/kubelet/volumemanager/volume_manager.go (WaitForAttachAndMount)
//   - pkg/kubelet/kubelet_pods.go (makeMounts)
//   - pkg/volume/emptydir/empty_dir.go
//   - pkg/volume/hostpath/host_path.go
//   - pkg/volume/configmap/configmap.go
//   - pkg/volume/secret/secret.go
//   - pkg/volume/downwardapi/downwardapi.go
//   - pkg/volume/projected/projected.go
//   - pkg/volume/nfs/nfs.go
//
// # Differences from the kubelet
//
//   - When the first read of an object or token fails, the kubelet waits 1 s, and reports a timeout. Tombolo waits 3 s, and reports the API
//     error. The Node authorizer may lag behind a new pod.
//   - When the API is down, and an object was last used over five minutes ago, the kubelet reports CreateContainerConfigError. Tombolo uses
//     the cached content. Containers must restart without the API.
//   - When a volume is updated, the kubelet removes the old version immediately. Tombolo keeps the old version for 10 ms. A concurrent
//     reader still finds its file.
//   - When ConfigMap files have the wrong mode or owner, the kubelet leaves them. Tombolo rewrites them. Files must match the pod spec.
//   - When kubectl debug adds a container to a pod whose containers all run as one user, the kubelet gives token files to root, so they may
//     become unreadable. Tombolo keeps their owner and mode. Debugging must not change the pod.
//   - When a ServiceAccount token is due for renewal, the kubelet renews it at the next sync, within 90 s. Tombolo renews it when due, or
//     up to 10% earlier, and retries with backoff. No polling is needed.
//   - Tombolo omits the annotations kubernetes.io/config.seen and kubernetes.io/config.source of API pods from the downward API, because
//     they are kubelet internals.
//   - When a container leaves a mount in a pod volume, the kubelet leaves the pod Terminating until a manual unmount. Tombolo unmounts it,
//     without deleting the mounted data. A dead FUSE mount must not block deletion.
//   - When applying fsGroup is slow, the kubelet records VolumePermissionChangeInProgress with a file count. Tombolo records the event
//     without a count. The host does not count the files.
//   - When two PersistentVolumes share a directory, and one is ReadWriteOncePod, the kubelet checks each volume separately. Tombolo mounts
//     that one only if no other pod uses the directory. The access mode protects the data.
//   - When the mount options of a local volume exceed the host's, such as rw on a read-only filesystem, the kubelet passes them to mount.
//     Tombolo keeps the restrictions that the host's owner set.
//   - The kubelet mounts a local volume at volumes/kubernetes.io~local-volume/PV-NAME, where backup agents look for it. Tombolo also mounts
//     it under the name of the pod's volume, which containers use, because existing containers refer to that path. The kubelet's name is
//     omitted if another claim's volume in the pod has that name, and both mounts are if the host policy allows only reading the path.
//   - When an NFS PersistentVolume sets readOnly, the kubelet follows only the claim. Tombolo mounts it read-only, as the API documents.
//   - When an NFS server is the DNS name of a Service, the kubelet's node usually cannot resolve it. Tombolo uses the Service's ClusterIP.
//   - When a huge pages emptyDir has a sizeLimit, the kubelet evicts the pod that exceeds it. Tombolo sets the filesystem size to the
//     limit, which the kernel enforces immediately.
//
// # Concurrency
//
// A Manager is safe for concurrent use and runs no background goroutines. Calls for one pod must be sequential, as they are
// from its pod worker. Calls for different pods do not block each other. Prepare calls the host and the API objects from up to
// Options.Parallel goroutines.
package volume
