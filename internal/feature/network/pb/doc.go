// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb holds the generated code of NetworkService, the protocol of the pod network and the cluster network.
package pb
