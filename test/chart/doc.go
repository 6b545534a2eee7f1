// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package chart renders the Helm chart charts/tombolo with the real helm, for its own tests and for end-to-end tests, and writes the files
// that are generated from it: the table of values in its README and the plain manifests of deploy/kubernetes.
//
// The package must not depend on how tombolo interprets the flags that the chart sets.
//
// # Concurrency
//
// The functions are safe for concurrent use. Each call runs its own helm process.
package chart
