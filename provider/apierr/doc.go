// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package apierr maps Kubernetes API errors to the classes of github.com/containerd/errdefs.
package apierr
