// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package watch detects pod changes by relisting the container runtime, like the kubelet's PLEG.
package watch
