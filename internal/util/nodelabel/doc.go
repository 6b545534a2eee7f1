// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nodelabel names and checks the labels that a node sets on its own Node, and names the annotations that identify its machine.
//
// # Stored format
//
// The Node annotation tombolo.dev/csi-topology has the labels that CSI drivers have added, in JSON with version 1. Release 0.11 recorded none.
package nodelabel
