// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package prebuilt takes the programs of make demo, make test and CI from conda-forge and from Debian's packages, so that a first use
// compiles neither Kubernetes nor containerd. The programs are older than the parts that package builder compiles for the other suites.
//
// The package installs nothing. It unpacks each package into the cache, and links its programs into a directory for the PATH:
//
//	<cache>/prebuilt/<package>-<version>/   one unpacked package, or one conda environment
//	<cache>/prebuilt/downloads/             conda's package cache
//
// A component comes from one package as a whole, so that a control plane never mixes versions. If none of its packages is available,
// the caller builds it from source.
//
// # Concurrency
//
// Several processes may fetch into one cache. A file lock per package makes the second one wait for the first.
package prebuilt
