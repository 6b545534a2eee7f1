// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package e2e tests Tombolo from outside, as its users see it: a real control plane, real containerds on "remote hosts" (package testbed),
// the tombolo binary as `tombolo host` on each of them and as `tombolo node` next to the control plane, and kubectl.
//
// One cluster serves all tests. Tests that only use a node share the node "calm" and run in parallel; tests that kill, cut and restart have
// the nodes "storm" and "squall" to themselves, one after the other on each; "shore" runs its host in-process (--host unix://).
// TOMBOLO_E2E_LINK chooses the kind of link of the first three, tls unless it is set. TestFirstHour, which follows the documents literally,
// has its own cluster that meets their prerequisites. The tests of the pod network have their own clusters too, with a kubelet node,
// kube-proxy and CoreDNS.
//
// The tests must not depend on the product's internals. They observe the API, kubectl's output, CRI on the host, files that pods write into
// hostPath volumes, /metrics and user-facing log lines.
//
// # Concurrency
//
// TestMain owns the cluster and the processes of all sites. A site's processes may be restarted only by the test that
// owns the site.
package e2e
