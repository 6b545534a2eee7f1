// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package released extracts and builds the releases of Tombolo from git, for the compatibility checks and the upgrade tests.
//
// # Concurrency
//
// Several processes may build into one cache directory, because a binary is moved into place with a rename.
package released
