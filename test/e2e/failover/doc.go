// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package failover has the upper limits on how long traffic may stop when a process, a link, a host or a worker fails. It runs alone.
// Only the tests that mostly wait, with limits of 10 s or more, are parallel.
package failover
