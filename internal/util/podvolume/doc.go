// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package podvolume interprets the volumes in a pod's spec.
package podvolume
