// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package services computes, from Services and EndpointSlices, where the node may dial and what the host must capture. It selects
// endpoints as kube-proxy does.
//
// The package is pure: it makes no API calls and opens no sockets. An Index keeps one part per Service, so that a change recomputes
// only that part. One goroutine uses the Index, and its Tables are safe for concurrent use.
package services
