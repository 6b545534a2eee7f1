// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package apierr maps Kubernetes API errors to the classes of github.com/containerd/errdefs. It is the only place that does so:
// higher layers never inspect HTTP status codes or status reasons.
//
// The package must not depend on which request failed. It is stateless and safe for concurrent use.
package apierr
