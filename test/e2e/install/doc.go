// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package install tests the chart, the installation guides and the tools of an operator.
package install
