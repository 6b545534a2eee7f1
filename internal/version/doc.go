// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package version holds the version that this tree is released as. It imports only the standard library.
//
// The file VERSION is the only source. After changing it, update the chart, the Dockerfile, the docs and the generated files:
//
//	go test ./internal/version -update
//	go test ./test/chart -update
package version
