// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package repo finds the files of the repository from the working directory of any test.
package repo
