// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nodelabel names and checks the labels that a node sets on its own Node, and names the annotations that identify its machine.
package nodelabel
