// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package validate checks names before they become path elements. Its errors are InvalidArgument.
package validate
