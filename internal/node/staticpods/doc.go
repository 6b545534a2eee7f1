// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package staticpods reads static pods from a manifest directory or URL, and maintains a mirror pod for each in the API so that
// the pod and its status are visible. A Mux merges static pods and API pods into one pod source for the lifecycle engine, which
// runs them.
//
// The manifest is the source of truth: changing it yields a new pod with a new UID, and deleting the mirror pod only causes the
// mirror pod to be recreated. A read failure never counts as deletion: an unreadable directory or URL changes nothing, and a
// manifest that becomes invalid leaves its last valid pod running. If several manifests define a pod name, the one that the existing
// pod came from keeps it.
//
// To start static pods without the API server, "tombolo node" needs --cluster-id and --node-ip. If it obtains its client certificate with a
// CSR, --cert-dir must already hold one.
//
// # Manifests
//
// A pod's UID is a hash of its YAML document, the file's path or the URL, and the node. The annotation tombolo.dev/manifest-file records a
// pod's file. If a pod has no manifest when the node process starts, the pod keeps running as long as an invalid file may define it
// (stray.go). owner.go decides between manifests that define the same name.
//
// The Node authorizer and NodeRestriction let a node create and delete its mirror pods.
//
// # Differences from the kubelet
//
//   - When a manifest changes or is removed while the node process is down, the kubelet gives the old pod 1 s, and starts the new pod
//     concurrently. Tombolo gives the old pod its grace period, then starts the new pod. A restart must not change the outcome.
//   - When a manifest is removed and restored while its pod is stopping, the kubelet may leave the mirror pod in a terminal phase. Tombolo
//     replaces the mirror pod. A terminal phase cannot be reverted.
//   - When two files define the same pod, the kubelet uses one of them, depending on their names and the order of changes. Tombolo keeps
//     the file of the existing pod, because a backup copy must change nothing.
//   - When a file has several YAML documents, the kubelet reads only the first. Tombolo reads all of them, so that no pod is dropped
//     silently.
//   - When a manifest has an unknown field, the kubelet ignores the field. Tombolo rejects the document, because a misspelled field must
//     not go unnoticed.
//   - When --manifest-url returns an empty body, the kubelet stops its pods. Tombolo keeps them, because a broken server must not stop
//     pods. An empty PodList stops them.
//
// # Manifest URLs
//
// Logs and events show the URL without its user, password and query, and never show the headers. An https:// URL is verified against the
// system's CAs or, if there are none, as in the container image, against built-in public CAs.
//
// To trust only a private CA, set SSL_CERT_FILE. The URL's credentials belong in the config file or the environment, because other users
// can read a command line.
//
// # Concurrency
//
// Mux.Run owns and joins all goroutines. A Sink is safe for concurrent use. Delivered pods are shared and must not be modified.
package staticpods
