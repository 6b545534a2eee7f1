// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package pb is ImageReclaimService, through which a node under disk pressure makes its host remove unused images before it
// evicts a pod.
package pb
