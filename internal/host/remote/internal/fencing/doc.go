// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package fencing ensures that one node owns a host, and that the host accepts calls only from that node's newest process.
//
// Two nodes would conflict over host-wide state: QoS cgroup weights, the images in use and free disk space. Two processes of one
// node would conflict over every pod: a process that the cluster replaced as unreachable may still reach the host, unaware of
// pods deleted since. Callers that send no identity, such as read-only tools, are never fenced and never take ownership.
//
// The node uses Identify and the host uses a Fence. Both are safe for concurrent use.
package fencing
