// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package timing has the upper limits on how long a pod, a link or a connection may take. It runs alone. Only the tests whose limits
// are 30 s or more are parallel with other tests.
package timing
