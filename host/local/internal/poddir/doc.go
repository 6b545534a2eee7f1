// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package poddir manages the root directory, the pod directories in it and the pod log directories, in the kubelet's layout.
package poddir
