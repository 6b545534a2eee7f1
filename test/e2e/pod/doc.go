// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pod tests what a pod sees and what kubectl shows of it. Almost all of its tests share one node.
package pod
