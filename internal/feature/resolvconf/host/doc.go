// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package host serves the file that the node's --resolv-conf flag names. It returns only the file's resolver directives, so the
// service does not let a node read arbitrary files. Service is safe for concurrent use.
package host
