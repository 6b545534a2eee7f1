// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package release writes the files of a release, and pushes its image and chart to a registry. Both chart packages name the image by
// digest. The package runs go, git and helm from the PATH.
package release
