// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package debian provides system packages by their Debian names, and enables no system service.
//
// It detects a package by its files instead of through dpkg, which also accepts the same program from another distribution. Only an
// installation needs Debian and root. Servers are unpacked into the cache instead of installed.
//
// # Concurrency
//
// Several processes may call Ensure and Provide at once.
package debian
