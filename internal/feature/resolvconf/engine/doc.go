// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package engine reads the file on the host that the node's --resolv-conf flag names. Source is safe for concurrent use.
//
// The host reads the file for each new sandbox, and pods get FailedCreatePodSandBox while it is unreadable. If the flag is empty, pods with
// dnsPolicy Default get a loopback nameserver, which disables lookups, as with the kubelet. Pods outside the host network do not inherit a
// nameserver with an interface, such as fe80::1%3.
package engine
