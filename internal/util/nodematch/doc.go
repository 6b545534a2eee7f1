// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package nodematch predicts whether a pod template's constraints allow a Node.
package nodematch
