// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package usage measures the ephemeral storage that a pod uses: volumes, logs and writable layers.
//
// A Meter is safe for concurrent use. It takes no pod locks, so a slow walk delays no other operation on the pod.
package usage
