// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package settings defines the pod settings. They are passed on as a whole: from the node's options to its engine and the engine's
// components, and through the checkpoint to the offline engine.
package settings
