// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package serving holds what the long-running processes share: the endpoint for metrics and health probes, and a bounded shutdown.
package serving
