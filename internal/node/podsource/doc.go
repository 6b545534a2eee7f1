// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podsource watches the pods bound to one node and reports changes to them. Like the kubelet, it diffs whole snapshots
// by pod UID, which handles broken watches, relists, and pods recreated under the same name.
//
// The package never writes to the API and does not act on pods. A failed list is never treated as an empty one: removals and
// the initial sync are reported only after a successful list or watch. A pod that is missing from a list is reported as removed
// only after a live read confirms it, and new pods from that list are held back until that read.
//
// Source has its own watch. Controlled reads the cache of virtual-kubelet's PodController instead, and reports a new pod only
// after that controller has passed it.
//
// # Concurrency
//
// Source.Run owns and joins three goroutines: the reflector, event delivery, and confirmation of missing pods. A slow consumer
// does not block the watch: changes coalesce in the snapshot, and the consumer always receives each pod's latest state.
// Delivered pods are shared and must not be modified. Live and the methods of Controlled are safe for concurrent use.
package podsource
