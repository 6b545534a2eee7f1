// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package grpcutil converts between errdefs classes and gRPC statuses, and identifies the peer of a call. It is shared by all
// services of the link. All functions are safe for concurrent use.
package grpcutil
