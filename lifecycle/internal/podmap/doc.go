// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podmap stores one value per pod.
//
// The kubelet has no counterpart to this package.
package podmap
