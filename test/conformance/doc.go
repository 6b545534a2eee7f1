// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command conformance runs Kubernetes' own end-to-end suite against Tombolo and against the real kubelet, each on its own control plane and
// host with identical settings, and prints the differences. The exception is the pod network: the kubelet uses the bridge CNI plugin, and
// Tombolo installs its built-in pod network on a bare host.
//
// A test that passes with the kubelet and fails with Tombolo counts against Tombolo, unless Tombolo rejected one of its pods for an
// unsupported field, which the report then names. The kubelet's results are cached with the parts, because they change only with the
// versions that are compared.
//
// The network group runs on the three nodes of nodes.StartPair: first with Tombolo, and then its failures with kubelets.
//
// The dra and csi groups deploy plugins. Their tests are selected by name after a dry run, and the kubelet's results are cached per test.
//
// With -quick only the tests listed in quick.txt run, with Tombolo alone, and each has to pass. If one of them is a network test,
// they all share the network group's cluster.
//
// The command must not depend on Tombolo's internals, apart from the reason and the message of a rejection.
//
// # Concurrency
//
// One side runs at a time. While it does, one goroutine watches pods and one the output of the suite; both end with it.
package main
