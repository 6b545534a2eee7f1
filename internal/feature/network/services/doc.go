// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package services computes, from Services and EndpointSlices, where the node may dial and what the host must capture. It selects
// endpoints as kube-proxy does.
//
// The package is pure: it makes no API calls and opens no sockets. A Table is immutable and safe for concurrent use.
package services
