// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package settings holds the pod settings, which the node passes to its engine and stores for the offline engine.
package settings
