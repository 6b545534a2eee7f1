// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package plugins defines what the engine, the node and the host share about CSI drivers, device plugins and DRA drivers: the plugin
// types, the mapping of the kubelet's directory, and the interface through which containers get devices.
//
// The host (hostplugins) owns sockets, files and mounts. The node (nodeplugins, and one package for each plugin type) makes the
// decisions and accesses the API. This package imports neither gRPC nor client-go, so that the engine can import it.
package plugins
