// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package imagegc is the host's image garbage collector. When the image filesystem is nearly full, it removes unused images, least
// recently used first, with the kubelet's thresholds and periods.
//
// It keeps images that any container uses (running or not, Tombolo's or not), pinned images, and recently pulled images, whose
// container may not exist yet. It also spares the images that the node has pulled for a pod's replacement, until the engine is about to
// evict a pod: only the engine has the eviction thresholds. The collector knows nothing else about the images that pods will need: a
// missing image is pulled again.
//
// # Concurrency
//
// Run must be called once. It blocks and starts no goroutines.
package imagegc
