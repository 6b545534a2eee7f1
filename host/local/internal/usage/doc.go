// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package usage measures the ephemeral storage that a pod uses: volumes, logs and writable layers.
package usage
