// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package policy implements the host policy, with which a host's administrator restricts what pods may do on that host.
//
// The policy checks CRI and volume requests as they arrive at the host. The node that sends them is untrusted, so no decision
// relies on a pod's spec or on what its labels claim. A host without a policy allows everything. This package inspects only
// requests and the filesystem; it must not depend on links, runtimes or the Kubernetes API.
//
// # Concurrency
//
// A Policy is immutable and safe for concurrent use.
package policy
